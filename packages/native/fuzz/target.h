// SPDX-License-Identifier: Apache-2.0
// What a fuzz target defines, and how its input is divided into datagrams. driver.cpp runs it.
#pragma once

#include "native/base/bytes.h"

#include <algorithm>
#include <cstdlib>
#include <vector>

namespace nestri::fuzz {

using Data = std::vector<uint8_t>;

/// Must neither crash nor hang, whatever the input.
void run(Bytes input);
/// Valid inputs to start from.
std::vector<Data> seeds();

/// Each datagram follows a byte that the target interprets, and its length in two bytes.
struct Step {
  uint8_t kind;
  Data datagram;
};

inline Data join(const std::vector<Step>& steps) {
  Data input;
  for (const auto& [kind, datagram] : steps) {
    for (const size_t byte : {size_t{kind}, datagram.size() >> 8, datagram.size()})
      input.push_back(static_cast<uint8_t>(byte));
    input.insert(input.end(), datagram.begin(), datagram.end());
  }
  return input;
}

/// Each datagram is a copy, so that the sanitizer sees a read past its end.
inline std::vector<Step> split(Bytes input) {
  std::vector<Step> steps;
  while (input.size() >= 3) {
    const Bytes datagram = input.subspan(3, std::min<size_t>(loadBe16(&input[1]), input.size() - 3));
    steps.push_back({input[0], {datagram.begin(), datagram.end()}});
    input = input.subspan(3 + datagram.size());
  }
  return steps;
}

inline void require(bool holds) {
  if (!holds)
    std::abort();
}

}  // namespace nestri::fuzz
