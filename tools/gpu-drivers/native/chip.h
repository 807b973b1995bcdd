// SPDX-License-Identifier: Apache-2.0
// x264 and x265 in the place of a GPU's encoder. Headers, frame sizes and times are theirs, not a card's.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

enum class Codec { h264, h265 };
/// `intra` does not start a new sequence, so a viewer cannot join there.
enum class FrameType { predicted, intra, idr };

struct ChipSettings {
  int widthPx = 0;
  int heightPx = 0;
  int framerateFps = 30;
  /// 0 = a constant quantizer.
  int bitrateKbps = 0;
  int bufferKbit = 0;
  int minQuantizer = 0;
  bool operator==(const ChipSettings&) const = default;
};

struct Nv12Frame {
  uint8_t* luma;
  uint8_t* chroma;
  int pitchBytes;
};

using ByteStream = std::vector<uint8_t>;

class Chip {
 public:
  virtual ~Chip() = default;
  /// Changes bitrate and buffer without a key frame.
  virtual void setRate(const ChipSettings& settings) = 0;
  virtual ByteStream parameterSets() = 0;
  /// Returns one access unit. An IDR frame begins with the parameter sets.
  virtual ByteStream encode(const Nv12Frame& frame, FrameType type) = 0;
};

std::unique_ptr<Chip> openChip(Codec codec, const ChipSettings& settings);

/// Appends a filler NAL unit that brings the access unit to about `sizeBytes`, if it is smaller.
void padTo(ByteStream& unit, Codec codec, size_t sizeBytes);
