// SPDX-License-Identifier: Apache-2.0
// Compares a decoded frame with its source.
#pragma once

#include "native/base/gst_ptr.h"

namespace nestri {

/// The PSNR in dB of the worst plane, against the source as it should appear: scaled to fit, between black bars. Both
/// samples are I420. It compares the means of blocks, so a scaler's filter and a low bitrate matter little, while a
/// cropped, shifted or discoloured frame scores low.
double blockPsnr(GstSample* source, GstSample* decoded);

}  // namespace nestri
