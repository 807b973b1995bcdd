// SPDX-License-Identifier: Apache-2.0
// The pattern of a card's trial: coloured tiles that all change with each frame. It costs an encoder few bits, so
// whatever differs after decoding is the driver's fault.
#pragma once

#include "capture/screen_converter.h"

namespace nestri {

/// The pixels are BGRx, without padding. No two frames of a process are alike, so that old memory never looks right.
std::vector<uint32_t> nextTilePattern(FrameSize size);

ScreenPixels screenOf(const std::vector<uint32_t>& pixels, FrameSize size);

}  // namespace nestri
