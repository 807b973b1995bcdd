// SPDX-License-Identifier: Apache-2.0
// Reads the size of a video from a key frame: H.264 7.3.2.1.1, H.265 7.3.2.2 and AV1 5.5.1. It follows the syntax that
// rooms use, which is progressive 4:2:0 without layers. Pure.
#pragma once

#include "native/base/bytes.h"
#include "native/rtp/leb128.h"
#include "video_packer.h"

#include <optional>
#include <vector>

namespace nestri::gateway {

struct CodedSize {
  int64_t widthPx = 0;
  int64_t heightPx = 0;
  bool operator==(const CodedSize&) const = default;
};

/// Past the end, it reads zeros and is no longer valid.
class BitReader {
 public:
  explicit BitReader(Bytes bytes) : bytes_(bytes) {}

  void skip(size_t count) { position_ += count; }
  bool flag() {
    const size_t at = position_++;
    return isValid() && (bytes_[at / 8] >> (7 - at % 8) & 1) != 0;
  }
  /// At most 32 bits.
  int64_t number(int64_t count) {
    int64_t value = 0;
    while (count-- > 0)
      value = value << 1 | (flag() ? 1 : 0);
    return value;
  }
  /// An Exp-Golomb code.
  int64_t golomb() {
    int zeros = 0;
    while (zeros < 32 && !flag())
      ++zeros;
    return (int64_t{1} << zeros) - 1 + number(zeros);
  }
  [[nodiscard]] bool isValid() const { return position_ <= bytes_.size() * 8; }

 private:
  Bytes bytes_;
  size_t position_ = 0;
};

/// The start of the first NAL unit with this header byte under `mask`, without emulation prevention bytes.
inline std::vector<uint8_t> startOfUnit(Bytes frame, uint8_t mask, uint8_t header) {
  constexpr size_t kEnoughBytes = 64;
  size_t at = 3;
  while (at < frame.size() &&
         (frame[at - 1] != 1 || frame[at - 2] != 0 || frame[at - 3] != 0 || (frame[at] & mask) != header))
    ++at;
  std::vector<uint8_t> unit;
  for (; at < frame.size() && unit.size() < kEnoughBytes; ++at) {
    if (frame[at] != 3 || frame[at - 1] != 0 || frame[at - 2] != 0)
      unit.push_back(frame[at]);
  }
  return unit;
}

inline std::optional<CodedSize> cropped(CodedSize size, BitReader& bits) {
  if (bits.flag()) {
    for (int64_t* side : {&size.widthPx, &size.widthPx, &size.heightPx, &size.heightPx})
      *side -= 2 * bits.golomb();
  }
  return bits.isValid() ? std::optional(size) : std::nullopt;
}

inline std::optional<CodedSize> h264Size(Bytes sps) {
  constexpr int kHighProfile = 100;
  constexpr int kMacroblockPx = 16;
  BitReader bits(sps);
  bits.skip(8);  // NAL header
  const int64_t profile = bits.number(8);
  bits.skip(16);  // constraints, level
  bits.golomb();  // id
  if (profile >= kHighProfile) {
    for (int i = 0; i < 3; ++i)
      bits.golomb();  // chroma format, bit depths
    bits.skip(1);     // transform bypass
    if (bits.flag())  // scaling lists
      return std::nullopt;
  }
  bits.golomb();  // frame_num size
  const int64_t orderCountType = bits.golomb();
  if (orderCountType == 1)
    return std::nullopt;
  if (orderCountType == 0)
    bits.golomb();
  bits.golomb();  // reference frames
  bits.skip(1);   // gaps in frame_num
  const CodedSize size{kMacroblockPx * (bits.golomb() + 1), kMacroblockPx * (bits.golomb() + 1)};
  bits.skip(2);  // progressive, direct 8x8 inference
  return cropped(size, bits);
}

inline std::optional<CodedSize> h265Size(Bytes sps) {
  BitReader bits(sps);
  bits.skip(20);            // NAL header, VPS id
  if (bits.number(3) != 0)  // temporal layers
    return std::nullopt;
  bits.skip(97);  // nesting, profile, tier, level
  bits.golomb();  // id
  bits.golomb();  // chroma format
  const CodedSize size{bits.golomb(), bits.golomb()};
  return cropped(size, bits);
}

inline std::optional<CodedSize> av1SequenceSize(Bytes header) {
  constexpr int kLastLevelWithoutTier = 7;
  BitReader bits(header);
  bits.skip(5);       // profile, still picture, reduced header
  if (bits.flag()) {  // timing
    bits.skip(64);
    if (bits.flag())
      bits.golomb();
    if (bits.flag())  // decoder model
      return std::nullopt;
  }
  const bool hasDisplayDelays = bits.flag();
  for (int64_t points = bits.number(5) + 1; points > 0; --points) {
    bits.skip(12);  // layers
    if (bits.number(5) > kLastLevelWithoutTier)
      bits.skip(1);
    if (hasDisplayDelays && bits.flag())
      bits.skip(4);
  }
  const int64_t widthBits = bits.number(4) + 1;
  const int64_t heightBits = bits.number(4) + 1;
  const CodedSize size{bits.number(widthBits) + 1, bits.number(heightBits) + 1};
  return bits.isValid() ? std::optional(size) : std::nullopt;
}

/// Each OBU has its size field, as the receiver writes them.
inline std::optional<CodedSize> av1Size(Bytes frame) {
  constexpr int kSequenceHeader = 1;
  constexpr int kHasExtension = 4;
  while (frame.size() > 2) {
    const uint8_t header = frame[0];
    frame = frame.subspan((header & kHasExtension) != 0 ? 2 : 1);
    const auto length = readLeb128(frame);
    if (!length || *length > frame.size())
      break;
    if (header >> 3 == kSequenceHeader)
      return av1SequenceSize(frame.first(*length));
    frame = frame.subspan(*length);
  }
  return std::nullopt;
}

/// Nothing if the frame does not say, or cannot be read.
inline std::optional<CodedSize> codedSize(const Frame& keyFrame) {
  constexpr uint8_t kH264Sps = 7;
  constexpr uint8_t kH265Sps = 33;
  if (keyFrame.codec == Codec::h264)
    return h264Size(startOfUnit(keyFrame.bytes, 0x1F, kH264Sps));
  if (keyFrame.codec == Codec::h265)
    return h265Size(startOfUnit(keyFrame.bytes, 0x7E, kH265Sps << 1));
  return av1Size(keyFrame.bytes);
}

}  // namespace nestri::gateway
