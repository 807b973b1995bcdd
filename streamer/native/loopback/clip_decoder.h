// SPDX-License-Identifier: Apache-2.0
// Decodes a clip with a new decoder, as a viewer does who joins at its first frame.
#pragma once

#include "native/base/error.h"
#include "native/base/gst_ptr.h"

#include <span>

namespace nestri {

struct DecodedClip {
  /// In I420.
  SamplePtr lastFrame;
  /// What the stream's headers say, by GStreamer's name; empty if they say nothing.
  std::string colorimetry;
};

/// `launch` is gst-launch text from caps to raw video, with an element named `parser`. Fails if no frame is decoded.
Result<DecodedClip> decodeClip(const std::string& launch, std::span<const BufferPtr> frames);

}  // namespace nestri
