// SPDX-License-Identifier: Apache-2.0
// The syntax is that of H.264 7.3.2.1.1 and E.1, and of H.265 7.3.2.2 and E.2.
#include "sps_hints.h"

#include "bit_copier.h"

namespace nestri {
namespace {

constexpr uint32_t kHighProfile = 100;
constexpr uint32_t kChroma444 = 3;
constexpr uint32_t kExtendedAspectRatio = 255;
constexpr uint32_t kUnspecifiedVideoFormat = 5;
constexpr uint32_t kMaxMotionVectorLog2 = 15;
constexpr uint32_t kMaxHrdSchedules = 32;

void writeColours(BitCopier& bits, const ColourDescription& colours) {
  for (const unsigned value : {colours.primaries, colours.transfer, colours.matrix})
    bits.write(value, 8);
}

void writeSignalType(BitCopier& bits, const ColourDescription& colours) {
  bits.write(kUnspecifiedVideoFormat, 3);
  bits.write(colours.isFullRange ? 1 : 0, 1);
  bits.write(1, 1);
  writeColours(bits, colours);
}

/// From vui_parameters_present_flag through the colour description, which both codecs have in common. Returns whether
/// the rest of a VUI follows in the input.
bool copyVuiStart(BitCopier& bits, const ColourDescription& colours) {
  if (!bits.setFlag()) {
    bits.write(0b001, 3);  // no aspect ratio, no overscan, a signal type
    writeSignalType(bits, colours);
    return false;
  }
  if (bits.flag() && bits.u(8) == kExtendedAspectRatio)
    bits.u(32);
  if (bits.flag())  // overscan
    bits.u(1);
  if (!bits.setFlag()) {
    writeSignalType(bits, colours);
    return true;
  }
  bits.u(4);  // video format, range
  if (bits.setFlag())
    bits.u(24);
  else
    writeColours(bits, colours);
  return true;
}

uint32_t copyThroughReferenceFrames(BitCopier& bits) {
  bits.u(8);  // NAL header
  const uint32_t profile = bits.u(8);
  bits.u(16);  // constraints, level
  bits.ue();   // id
  if (profile >= kHighProfile) {
    if (bits.ue() == kChroma444)
      bits.u(1);
    bits.ue(2);       // bit depths
    bits.u(1);        // transform bypass
    if (bits.flag())  // scaling lists
      bits.refuse();
  }
  bits.ue();  // frame_num size
  const uint32_t orderCountType = bits.ue();
  if (orderCountType == 0)
    bits.ue();
  else if (orderCountType == 1)
    bits.refuse();
  return bits.ue();
}

/// Returns whether the parameters are present.
bool copyH264Hrd(BitCopier& bits) {
  if (!bits.flag())
    return false;
  const uint32_t schedules = bits.ue() + 1;
  bits.u(8);  // scales
  for (uint32_t i = 0; i < std::min(schedules, kMaxHrdSchedules); ++i) {
    bits.ue(2);  // bitrate, buffer size
    bits.u(1);   // CBR
  }
  bits.u(20);  // field lengths
  return true;
}

void copyUpToRestrictions(BitCopier& bits) {
  if (bits.flag())  // chroma location
    bits.ue(2);
  if (bits.flag())  // timing
    bits.u(65);
  const bool hasNalHrd = copyH264Hrd(bits);
  if (copyH264Hrd(bits) || hasNalHrd)
    bits.u(1);  // low delay
  bits.u(1);    // pic_struct
}

void writeRestrictions(BitCopier& bits, uint32_t referenceFrames) {
  bits.write(1, 1);  // motion vectors may cross the frame's edges
  bits.writeUe(0);   // no limit for a frame's size
  bits.writeUe(0);   // or a macroblock's
  bits.writeUe(kMaxMotionVectorLog2);
  bits.writeUe(kMaxMotionVectorLog2);
  bits.writeUe(0);                // max_num_reorder_frames
  bits.writeUe(referenceFrames);  // max_dec_frame_buffering
}

}  // namespace

uint32_t h264ReferenceFrames(Bytes sps) {
  BitCopier bits(sps);
  return copyThroughReferenceFrames(bits);
}

std::optional<std::vector<uint8_t>> withH264Hints(Bytes sps, const ColourDescription& colours) {
  BitCopier bits(sps);
  const uint32_t referenceFrames = copyThroughReferenceFrames(bits);
  bits.u(1);         // gaps in frame_num
  bits.ue(2);        // size
  if (!bits.flag())  // progressive
    bits.u(1);
  bits.u(1);        // direct 8x8 inference
  if (bits.flag())  // cropping
    bits.ue(4);
  if (copyVuiStart(bits, colours)) {
    copyUpToRestrictions(bits);
    if (bits.setFlag())
      return bits.finish();
  } else {
    bits.write(0b000001, 6);  // of the remaining parts, only restrictions
  }
  writeRestrictions(bits, referenceFrames);
  return bits.finish();
}

std::optional<std::vector<uint8_t>> withH265Hints(Bytes sps, const ColourDescription& colours) {
  BitCopier bits(sps);
  bits.u(20);          // NAL header, VPS id
  if (bits.u(3) != 0)  // temporal layers
    bits.refuse();
  bits.u(97);  // nesting, profile, tier, level
  if (bits.ue(2) == kChroma444)
    bits.u(1);
  bits.ue(2);       // size
  if (bits.flag())  // cropping
    bits.ue(4);
  bits.ue(3);  // bit depths, order count size
  bits.u(1);   // ordering for each layer
  bits.ue(9);  // ordering, block sizes
  const bool hasScalingLists = bits.flag();
  if (hasScalingLists && bits.flag())
    bits.refuse();
  bits.u(2);          // AMP, SAO
  if (bits.flag()) {  // PCM
    bits.u(8);
    bits.ue(2);
    bits.u(1);
  }
  // NVENC lists its reference sets here, but it also describes its colours.
  if (bits.ue() != 0 || (bits.flag() && bits.ue() != 0))
    bits.refuse();
  bits.u(2);  // temporal motion vectors, intra smoothing
  if (!copyVuiStart(bits, colours))
    bits.write(0, 7);  // none of the remaining parts
  return bits.finish();
}

}  // namespace nestri
