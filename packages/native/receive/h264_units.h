// SPDX-License-Identifier: Apache-2.0
// Reassembles H.264 access units, with start codes, from RTP payloads (RFC 6184, 5.6 to 5.8). Pure.
#pragma once

#include "unit.h"

#include <utility>

namespace nestri {

class H264Units {
 public:
  /// The unit, after the last of its packets. Nothing before, and where it cannot be read.
  std::optional<Unit> take(Bytes payload, bool isLast) {
    isBroken_ = isBroken_ || !read(payload);
    // Parameter sets alone wait for their picture.
    if (!isLast || !(hasSlice_ || isBroken_))
      return std::nullopt;
    H264Units done = std::exchange(*this, {});
    return done.isBroken_ || done.isInFragments_ ? std::nullopt : std::optional(std::move(done.unit_));
  }

  /// The slices of a unit that is not complete yet. Empty within a slice, and of a key frame.
  [[nodiscard]] Bytes slices() const {
    return hasSlice_ && !isBroken_ && !isInFragments_ && !hasSequenceSet_ ? Bytes(unit_.bytes) : Bytes();
  }

 private:
  // H.264, table 7-1, and RFC 6184, table 1.
  enum Type : uint8_t { slice = 1, keySlice = 5, sequenceSet = 7, pictureSet = 8, aggregate = 24, fragment = 28 };
  static constexpr uint8_t kTypeBits = 0x1F;

  bool read(Bytes payload) {
    if (payload.empty())
      return false;
    const int type = payload[0] & kTypeBits;
    if (type == fragment)
      return payload.size() >= 2 && readFragment(payload);
    if (isInFragments_)
      return false;
    if (type != aggregate)
      return begin(payload[0], payload.subspan(1));
    for (Bytes rest = payload.subspan(1); !rest.empty();) {
      const size_t size = rest.size() > 2 ? loadBe16(rest.data()) : 0;
      if (size == 0 || 2 + size > rest.size() || !begin(rest[2], rest.subspan(3, size - 1)))
        return false;
      rest = rest.subspan(2 + size);
    }
    return true;
  }

  bool readFragment(Bytes payload) {
    const bool isFirst = (payload[1] & 0x80) != 0;
    if (isFirst == std::exchange(isInFragments_, (payload[1] & 0x40) == 0))
      return false;
    const auto header = static_cast<uint8_t>((payload[0] & ~kTypeBits) | (payload[1] & kTypeBits));
    return isFirst ? begin(header, payload.subspan(2)) : isRepeated_ || unit_.append(payload.subspan(2));
  }

  bool begin(uint8_t header, Bytes body) {
    const int type = header & kTypeBits;
    // GStreamer's payloader repeats the sets before each slice, and its parser would begin a new frame there.
    isRepeated_ = hasSlice_ && (type == sequenceSet || type == pictureSet);
    hasSlice_ |= type == slice || type == keySlice;
    hasSequenceSet_ |= type == sequenceSet;
    // Only with the slice of the first macroblock: a stream may be joined at a later one.
    unit_.isKeyFrame |= hasSequenceSet_ && type == keySlice && !body.empty() && (body[0] & 0x80) != 0;
    const uint8_t start[] = {0, 0, 0, 1, header};
    return isRepeated_ || (unit_.append(start) && unit_.append(body));
  }

  Unit unit_;
  bool hasSequenceSet_ = false;
  bool hasSlice_ = false;
  bool isRepeated_ = false;
  bool isInFragments_ = false;
  bool isBroken_ = false;
};

}  // namespace nestri
