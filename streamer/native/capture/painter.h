// SPDX-License-Identifier: Apache-2.0
// Draws the test pattern for the test source and the encoder probe: a scrolling texture, sprites and a counter row,
// with the frame clock on top. It loads an encoder like a game but is cheap to draw, because rows are copied from one
// texture. Not thread-safe.
#pragma once

#include "frame_pool.h"
#include "native/base/error.h"

#include <cstdint>
#include <vector>

namespace nestri {

class Painter {
 public:
  /// A painter of I420 pictures; sizes are even and at least 16.
  Painter(int widthPx, int heightPx, int framerateFps);

  /// Caps of the pictures: video/x-raw, I420.
  [[nodiscard]] GstCaps* caps() const { return frames_.caps(); }

  /// The next picture, without a timestamp. Its memory returns to a pool once nobody uses it any more.
  Result<BufferPtr> paint();

 private:
  struct Plane;
  void paintBackground(const Plane& luma, const Plane& u, const Plane& v) const;
  void paintSprites(const Plane& luma, const Plane& u, const Plane& v) const;

  FramePool frames_;
  const int textureWidth_;
  const int textureHeight_;
  /// One plane, wider and higher than the picture, for the luma; every second pixel of it for the chroma.
  const std::vector<uint8_t> texture_;
  uint64_t frame_ = 0;
};

}  // namespace nestri
