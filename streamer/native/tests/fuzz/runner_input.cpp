// SPDX-License-Identifier: Apache-2.0
// Fuzzes the decoder of what players send.
#include "native/fuzz/target.h"
#include "native/input/input_decoder.h"

namespace nestri::fuzz {

void run(Bytes input) {
  const Data bytes(input.begin(), input.end());
  (void)decodePhase(bytes);
  (void)decodeScreen(bytes);
  const auto message = decodeInput(bytes);
  if (!message)
    return;
  require(message->heldCount <= kMaxHeldCodes);
  // The text must lie within the message, and be what its type promises.
  std::string_view text = message->text;
  require(text.size() <= bytes.size() && std::ranges::count(text, 0) >= 0);
  while (message->type == InputType::text && !text.empty())
    text.remove_prefix(firstUtf8(text).value().lengthBytes);
}

/// Every type, with each length that some type has.
std::vector<Data> seeds() {
  std::vector<Data> all;
  for (uint8_t type = 1; type <= static_cast<uint8_t>(InputType::voice); ++type) {
    for (const uint8_t rest : {0, 4, 8, 10}) {
      all.push_back({type, 1, rest, 0, 1, 0, 0, 0});
      all.back().resize(8 + rest, 'a');
    }
  }
  return all;
}

}  // namespace nestri::fuzz
