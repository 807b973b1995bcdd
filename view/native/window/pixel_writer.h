// SPDX-License-Identifier: Apache-2.0
// Converts a decoded frame to the window's pixels on the CPU, in one pass if no scaling is needed.
#pragma once

#include "native/base/two_threads.h"

#include <SDL.h>
#include <gst/video/video.h>

#include <vector>

namespace nestri::view {

class PixelWriter {
 public:
  /// `frame` is I420 or NV12; `rect` lies within `target` and has even sides.
  bool write(const GstVideoFrame& frame, SDL_Surface& target, SDL_Rect rect, bool isPixelArt = false);

 private:
  TwoThreads threads_;
  std::vector<uint8_t> scaled_;
  /// For screens whose pixels are not blue, green, red and a spare byte.
  std::vector<uint8_t> converted_;
};

/// The nearest to what the stream says.
SDL_YUV_CONVERSION_MODE coloursOf(const GstVideoInfo& format);

}  // namespace nestri::view
