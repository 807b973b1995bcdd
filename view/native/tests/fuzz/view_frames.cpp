// SPDX-License-Identifier: Apache-2.0
// Fuzzes the depacketizers of all codecs.
#include "native/fuzz/target.h"
#include "native/receive/av1_units.h"
#include "native/receive/h264_units.h"
#include "native/receive/h265_units.h"
#include "native/receive/vpx_units.h"

namespace nestri::fuzz {

void run(Bytes input) {
  const std::vector<Step> steps = split(input);
  const auto feed = [&](auto units) {
    for (const auto& [kind, payload] : steps) {
      // The receiver passes no empty payload on.
      if (const auto unit = payload.empty() ? std::nullopt : units.take(payload, (kind & 1) != 0))
        require(unit->bytes.size() <= 8 * input.size());
    }
  };
  feed(H264Units());
  feed(H265Units());
  feed(Av1Units());
  feed(Vp8Units());
  feed(Vp9Units());
}

/// A key frame in several packets: H.264, H.265, AV1, VP8 and VP9.
std::vector<Data> seeds() {
  return {join({{0, {24, 0, 2, 0x67, 1, 0, 2, 0x68, 1}}, {0, {28, 0x85, 0x80, 1}}, {1, {28, 0x45, 2}}}),
          join({{0, {96, 1, 0, 3, 64, 1, 1, 0, 3, 66, 1, 1}}, {0, {98, 1, 0x93, 0x80}}, {1, {98, 1, 0x53, 2}}}),
          join({{0, {0x68, 2, 0x08, 1, 0x30, 1}}, {1, {0x80, 2, 3, 4, 2, 0x30, 5}}}),
          join({{0, {0x90, 0xF0, 0x81, 1, 2, 3, 0, 1}}, {1, {0x80, 0x80, 1, 2}}}),
          join({{0, {0xAA, 0x81, 1, 0, 1, 0x18, 0, 64, 0, 64, 1, 0x04, 1, 0x82}}, {1, {0xD4, 1, 3, 2, 9}}})};
}

}  // namespace nestri::fuzz
