// SPDX-License-Identifier: Apache-2.0
// Reassembles VP8 and VP9 frames from RTP payloads, each of which is a descriptor followed by part of a frame. Pure.
#pragma once

#include "unit.h"

#include <utility>

namespace nestri {

struct VpxDescriptor {
  /// Larger than the payload where that is cut off.
  size_t size = 1;
  bool isFirst = false;
  bool isKeyFrame = false;

  /// RFC 7741, 4.2.
  static VpxDescriptor ofVp8(Bytes payload) {
    VpxDescriptor read;
    const int first = at(payload, 0);
    const int optional = first & 0x80 ? at(payload, read.size++) : 0;
    if (optional & 0x80)
      read.skipPictureId(payload);
    read.size += (optional & 0x40 ? 1 : 0) + (optional & 0x30 ? 1 : 0);
    read.isFirst = (first & 0x17) == 0x10;
    read.isKeyFrame = (at(payload, read.size) & 1) == 0;
    return read;
  }

  /// RFC 9628, 4.2.
  static VpxDescriptor ofVp9(Bytes payload) {
    const int first = at(payload, 0);
    const bool isPredicted = first & 0x40, isFlexible = first & 0x10;
    VpxDescriptor read{.isFirst = (first & 0x08) != 0, .isKeyFrame = !isPredicted};
    if (first & 0x80)
      read.skipPictureId(payload);
    if (first & 0x20) {
      const bool isUpperLayer = at(payload, read.size) & 0x0E;
      read.isFirst &= !isUpperLayer;
      read.size += isFlexible ? 1 : 2;
    }
    for (bool hasReference = isPredicted && isFlexible; hasReference;)
      hasReference = at(payload, read.size++) & 1;
    if (first & 0x02)
      read.skipLayers(payload);
    return read;
  }

 private:
  static int at(Bytes payload, size_t index) { return index < payload.size() ? payload[index] : 0; }

  void skipPictureId(Bytes payload) { size += at(payload, size) & 0x80 ? 2 : 1; }

  /// VP9's scalability structure.
  void skipLayers(Bytes payload) {
    const int flags = at(payload, size++);
    if (flags & 0x10)
      size += 4 * ((flags >> 5) + 1);
    for (int pictures = flags & 0x08 ? at(payload, size++) : 0; pictures > 0; --pictures)
      size += 1 + (at(payload, size) >> 2 & 3);
  }
};

template <VpxDescriptor (*describe)(Bytes)>
class VpxUnits {
 public:
  /// The unit, after the last of its packets. Nothing before, and where it cannot be read.
  std::optional<Unit> take(Bytes payload, bool isLast) {
    const VpxDescriptor descriptor = describe(payload);
    if (unit_.bytes.empty()) {
      isBroken_ |= !descriptor.isFirst;
      unit_.isKeyFrame = descriptor.isKeyFrame;
    }
    isBroken_ = isBroken_ || descriptor.size >= payload.size() || !unit_.append(payload.subspan(descriptor.size));
    if (!isLast)
      return std::nullopt;
    VpxUnits done = std::exchange(*this, {});
    return done.isBroken_ ? std::nullopt : std::optional(std::move(done.unit_));
  }

 private:
  Unit unit_;
  bool isBroken_ = false;
};

using Vp8Units = VpxUnits<&VpxDescriptor::ofVp8>;
using Vp9Units = VpxUnits<&VpxDescriptor::ofVp9>;

}  // namespace nestri
