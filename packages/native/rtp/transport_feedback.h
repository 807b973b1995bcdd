// SPDX-License-Identifier: Apache-2.0
// Reads transport-wide feedback (draft-holmer-rmcat-transport-wide-cc-extensions-01, 3.1) into a LinkMeter. Pure.
#pragma once

#include "link_meter.h"
#include "native/base/bytes.h"

#include <vector>

namespace nestri {

/// `body` follows the two SSRCs. A message that is cut off counts as far as it goes.
inline void readTransportFeedback(Bytes body, LinkMeter& meter) {
  if (body.size() < 8)
    return;
  uint16_t seq = loadBe16(&body[0]);
  const size_t count = loadBe16(&body[2]);
  int64_t atUs = int64_t{loadBe32(&body[4]) >> 8} * 64'000;
  // For each packet, the size of its time delta; 0 = it did not arrive.
  std::vector<uint8_t> deltaBytes;
  for (body = body.subspan(8); deltaBytes.size() < count; body = body.subspan(2)) {
    if (body.size() < 2)
      return;
    const unsigned chunk = loadBe16(body.data());
    if ((chunk & 0x8000) == 0) {
      deltaBytes.insert(deltaBytes.end(), chunk & 0x1FFF, static_cast<uint8_t>(chunk >> 13));
      continue;
    }
    const int bits = (chunk & 0x4000) == 0 ? 1 : 2;
    for (int shift = 14 - bits; shift >= 0; shift -= bits)
      deltaBytes.push_back(static_cast<uint8_t>(chunk >> shift & ((1U << bits) - 1)));
  }
  deltaBytes.resize(count);
  meter.beginFeedback(seq);
  for (const size_t size : deltaBytes) {
    if (size > 2 || size > body.size())
      return;
    if (size > 0) {
      atUs += 250 * (size == 1 ? body[0] : static_cast<int16_t>(loadBe16(body.data())));
      meter.arrived(seq, atUs);
    }
    body = body.subspan(size);
    ++seq;
  }
}

}  // namespace nestri
