// SPDX-License-Identifier: Apache-2.0
// What a capture reads: a screen's pixels, and the pointer over them.
#pragma once

#include <gst/video/video.h>

#include <cstdint>

namespace nestri {

/// A picture that lies somewhere; lent.
struct ScreenPixels {
  /// One without planes.
  GstVideoFormat format;
  const uint8_t* first;
  int strideBytes;
  int widthPx;
  int heightPx;
};

/// What lies over it, such as a pointer: ARGB with the colours multiplied by their opacity; lent.
struct ScreenOverlay {
  int x;
  int y;
  int widthPx;
  int heightPx;
  const uint32_t* pixels;
};

}  // namespace nestri
