// SPDX-License-Identifier: Apache-2.0
// Reassembles H.265 access units, with start codes, from RTP payloads (RFC 7798, 4.4), without decoding order numbers.
// Pure.
#pragma once

#include "unit.h"

#include <utility>

namespace nestri {

class H265Units {
 public:
  /// The unit, after the last of its packets. Nothing before, and where it cannot be read.
  std::optional<Unit> take(Bytes payload, bool isLast) {
    isBroken_ = isBroken_ || !read(payload);
    // Parameter sets alone wait for their picture.
    if (!isLast || !(hasSlice_ || isBroken_))
      return std::nullopt;
    H265Units done = std::exchange(*this, {});
    return done.isBroken_ || done.isInFragments_ ? std::nullopt : std::optional(std::move(done.unit_));
  }

 private:
  // H.265, table 7-1. Lower types than videoSet are slices.
  enum Type : uint8_t { firstKeySlice = 16, videoSet = 32, pictureSet = 34, aggregate = 48, fragment = 49 };

  static int typeOf(uint8_t header) { return header >> 1 & 0x3F; }

  bool read(Bytes payload) {
    if (payload.size() < 3)
      return false;
    const int type = typeOf(payload[0]);
    if (type == fragment)
      return readFragment(payload);
    if (isInFragments_)
      return false;
    if (type != aggregate)
      return begin(payload[0], payload[1], payload.subspan(2));
    for (Bytes rest = payload.subspan(2); !rest.empty();) {
      const size_t size = rest.size() > 2 ? loadBe16(rest.data()) : 0;
      if (size < 2 || 2 + size > rest.size() || !begin(rest[2], rest[3], rest.subspan(4, size - 2)))
        return false;
      rest = rest.subspan(2 + size);
    }
    return true;
  }

  bool readFragment(Bytes payload) {
    const bool isFirst = (payload[2] & 0x80) != 0;
    if (isFirst == std::exchange(isInFragments_, (payload[2] & 0x40) == 0))
      return false;
    const auto header = static_cast<uint8_t>((payload[0] & 0x81) | (payload[2] & 0x3F) << 1);
    return isFirst ? begin(header, payload[1], payload.subspan(3)) : isRepeated_ || unit_.append(payload.subspan(3));
  }

  bool begin(uint8_t header, uint8_t layer, Bytes body) {
    const int type = typeOf(header);
    // GStreamer's payloader repeats the sets before each slice, and its parser would begin a new frame there.
    isRepeated_ = hasSlice_ && type >= videoSet && type <= pictureSet;
    hasSlice_ |= type < videoSet;
    hasVideoSet_ |= type == videoSet;
    // Only with the first slice of the picture: a stream may be joined at a later one.
    unit_.isKeyFrame |= hasVideoSet_ && type >= firstKeySlice && type < videoSet && !body.empty() && body[0] >= 0x80;
    const uint8_t start[] = {0, 0, 0, 1, header, layer};
    return isRepeated_ || (unit_.append(start) && unit_.append(body));
  }

  Unit unit_;
  bool hasVideoSet_ = false;
  bool hasSlice_ = false;
  bool isRepeated_ = false;
  bool isInFragments_ = false;
  bool isBroken_ = false;
};

}  // namespace nestri
