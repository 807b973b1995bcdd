// SPDX-License-Identifier: Apache-2.0
// Puts H.264's access units together from NAL units. GStreamer would cut a key frame of several slices in two where the
// parameter sets are repeated before each, as its own payloader does in many rooms. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace nestri::view {

class H264Units {
 public:
  struct Unit {
    std::vector<uint8_t> bytes;
    bool isKeyFrame = false;
  };

  /// `nal` begins with a start code of four bytes. The unit, after the last of them.
  std::optional<Unit> take(std::span<const uint8_t> nal, bool isLast) {
    // H.264, table 7-1.
    constexpr int slice = 1, keySlice = 5, sequenceSet = 7, pictureSet = 8;
    const int type = nal.size() > 5 ? nal[4] & 0x1F : 0;
    const bool isRepeated = hasSlice_ && (type == sequenceSet || type == pictureSet);
    if (!isRepeated && unit_.bytes.size() < kMostBytes)
      unit_.bytes.insert(unit_.bytes.end(), nal.begin(), nal.end());
    hasSlice_ |= type == slice || type == keySlice;
    // Only with the slice of the first macroblock: a stream may be joined at a later one.
    unit_.isKeyFrame |= type == keySlice && (nal[5] & 0x80) != 0;
    return isLast && hasSlice_ ? std::optional(std::exchange(*this, {}).unit_) : std::nullopt;
  }

 private:
  static constexpr size_t kMostBytes = 16 << 20;

  Unit unit_;
  bool hasSlice_ = false;
};

}  // namespace nestri::view
