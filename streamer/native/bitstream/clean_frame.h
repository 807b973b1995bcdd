// SPDX-License-Identifier: Apache-2.0
// Makes a hardware encoder's frame fit for streaming. Pure.
#pragma once

#include "sps_hints.h"

#include <string_view>

namespace nestri {

inline constexpr int kH264SpsType = 7;

inline int h264TypeOf(Bytes unit) {
  return unit[0] & 0x1F;
}

/// Returns the frame without padding, and with the hints of sps_hints.h. AMD's encoders pad every frame to the constant
/// bitrate, so a still screen would fill the line and never count as calm. `codec` is h264, h265 or av1.
std::vector<uint8_t> cleanFrame(Bytes frame, std::string_view codec, const ColourDescription& colours);

/// Whether an H.265 frame is an IDR frame. GStreamer 1.22's vah265enc does not say so itself.
bool isH265Idr(Bytes frame);

}  // namespace nestri
