// SPDX-License-Identifier: Apache-2.0
// Compares a decoded frame with its source.
#pragma once

#include "native/base/gst_ptr.h"

namespace nestri {

/// Of the worst plane.
struct FrameDifference {
  double psnrDb = 0;
  /// In 8-bit levels. Edges do not move it, so it shows a slightly wrong colour.
  double medianError = 0;
  /// The luma of the decoded frame's brightest block.
  double brightest = 0;
};

/// Compares with the source as it should appear: scaled to fit, between black bars. Both samples are I420. It compares
/// the means of blocks, so a scaler's filter and a low bitrate matter little, while a cropped, shifted or discoloured
/// frame scores low.
FrameDifference compareFrames(GstSample* source, GstSample* decoded);

}  // namespace nestri
