// SPDX-License-Identifier: Apache-2.0
// Decodes a clip with a new decoder, as a viewer does who joins at its first frame.
#pragma once

#include "native/base/error.h"
#include "native/base/gst_ptr.h"

#include <deque>
#include <span>

namespace nestri {

struct DecodedClip {
  /// The last ones, in I420.
  std::deque<SamplePtr> frames;
  /// What the stream's headers say, by GStreamer's name; empty if they say nothing.
  std::string colorimetry;
};

/// `launch` is gst-launch text from caps to raw video, with an element named `parser`. Fails if fewer than `kept`
/// frames are decoded.
Result<DecodedClip> decodeClip(const std::string& launch, std::span<const BufferPtr> frames, size_t kept);

}  // namespace nestri
