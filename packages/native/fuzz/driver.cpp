// SPDX-License-Identifier: Apache-2.0
// Runs a fuzz target. With NESTRI_LIBFUZZER, libFuzzer drives it from the seeds (e2e/local/fuzz.test.ts). Otherwise it
// gets each seed, cut at every length and with every byte changed, which takes about a second.
#include "target.h"

#include <cstdio>
#include <fstream>
#include <string>

using namespace nestri::fuzz;

#ifdef NESTRI_LIBFUZZER

/// The first argument is the folder of the corpus, or a file to run again.
extern "C" int LLVMFuzzerInitialize(int* count, char*** arguments) {
  int number = 0;
  for (const Data& seed : *count > 1 ? seeds() : std::vector<Data>()) {
    std::ofstream file(std::string((*arguments)[1]) + "/seed-" + std::to_string(number++), std::ios::binary);
    file.write(reinterpret_cast<const char*>(seed.data()), static_cast<std::streamsize>(seed.size()));
  }
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  run({data, size});
  return 0;
}

#else

int main() {
  size_t runs = 0;
  for (const Data& seed : seeds()) {
    run(seed);
    for (size_t at = 0; at < seed.size(); ++at, runs += 6) {
      run(nestri::Bytes(seed).first(at));
      for (const int value : {0, 0xFF, seed[at] + 1, seed[at] ^ 0x80, seed[at] ^ 0x10}) {
        Data changed = seed;
        changed[at] = static_cast<uint8_t>(value);
        run(changed);
      }
    }
  }
  std::printf("%zu inputs\n", runs);
  return runs > 0 ? 0 : 1;
}

#endif
