// SPDX-License-Identifier: Apache-2.0
// Where a captured frame lies in the stream, and how it is scaled. The scalers of the CPU and the GPU both follow it.
#pragma once

#include "common/framing.h"
#include "common/media_types.h"

#include <cstdint>

namespace nestri {

struct Placement {
  FrameSize stream;
  /// The ratio of a captured pixel's width to its height.
  int pixelWidth = 1;
  int pixelHeight = 1;
  /// The captured size in square pixels.
  FrameSize shown;
  /// The rectangle that the frame fills. The rest of the stream is black.
  int32_t x = 0;
  int32_t y = 0;
  FrameSize size;
  /// Whether pixels are repeated instead of interpolated.
  bool isSharp = false;
};

/// A stream of the desktop's size is stretched by its viewers. For any other size, the scaler does that.
[[nodiscard]] inline Placement placementOf(const SessionOptions& options, FrameSize captured, FrameSize stream) {
  Placement place{.stream = stream};
  if (options.shapeWidth > 0 && stream != FrameSize{options.widthPx, options.heightPx}) {
    place.pixelWidth = options.shapeWidth * options.heightPx;
    place.pixelHeight = options.shapeHeight * options.widthPx;
  }
  const int64_t width = int64_t{captured.widthPx} * place.pixelWidth;
  const int64_t height = int64_t{captured.heightPx} * place.pixelHeight;
  place.shown = {static_cast<int32_t>((width + place.pixelHeight / 2) / place.pixelHeight), captured.heightPx};
  place.isSharp = options.isPixelArt && stream.widthPx >= place.shown.widthPx && stream.heightPx >= captured.heightPx;

  // Rounded as by videoscale: sizes down, and the corner down to a whole chroma sample.
  const auto fullWidthHeightPx = static_cast<int32_t>(stream.widthPx * height / width);
  place.size = fullWidthHeightPx <= stream.heightPx
                   ? FrameSize{stream.widthPx, fullWidthHeightPx}
                   : FrameSize{static_cast<int32_t>(stream.heightPx * width / height), stream.heightPx};
  place.x = (stream.widthPx - place.size.widthPx) / 4 * 2;
  place.y = (stream.heightPx - place.size.heightPx) / 4 * 2;
  return place;
}

}  // namespace nestri
