// SPDX-License-Identifier: Apache-2.0
// Adds the hints that hardware encoders leave out of a sequence parameter set (SPS). Without a colour description,
// players may guess BT.601. Without bitstream restrictions, some H.264 decoders hold frames back for reordering.
// GStreamer's own SPS writer has an unstable API, and drops the fields that it does not know.
#pragma once

#include "native/base/bytes.h"

#include <optional>
#include <vector>

namespace nestri {

/// Code points of ITU-T H.273. The defaults are BT.709.
struct ColourDescription {
  unsigned primaries = 1;
  unsigned transfer = 1;
  unsigned matrix = 1;
  bool isFullRange = false;
};

/// Both take and return a NAL unit without its start code, of a stream that has no B-frames. Hints that it has already
/// stay. They return nothing if it is malformed or uses syntax that no low-latency encoder does, such as scaling lists.
std::optional<std::vector<uint8_t>> withH264Hints(Bytes sps, const ColourDescription& colours);
std::optional<std::vector<uint8_t>> withH265Hints(Bytes sps, const ColourDescription& colours);

/// max_num_ref_frames of an H.264 SPS; 0 if it cannot be read.
uint32_t h264ReferenceFrames(Bytes sps);

}  // namespace nestri
