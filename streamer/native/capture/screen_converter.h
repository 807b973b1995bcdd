// SPDX-License-Identifier: Apache-2.0
// Converts captured screen pixels to I420, which every encoder accepts. For one thread.
#pragma once

#include "colour_rows.h"
#include "common/framing.h"
#include "frame_pool.h"
#include "native/base/two_threads.h"

#include <cstdint>
#include <optional>
#include <vector>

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

class ScreenConverter {
 public:
  explicit ScreenConverter(int framerateFps) : framerateFps_(framerateFps) {}

  /// A picture without a timestamp; null where there is no memory.
  BufferPtr convert(const ScreenPixels& screen, const std::optional<ScreenOverlay>& overlay = std::nullopt);
  /// Converts only this part from now on. It is ignored for a screen that does not contain it.
  void setViewport(const std::optional<Viewport>& viewport) { viewport_ = viewport; }
  [[nodiscard]] const std::optional<Viewport>& viewport() const { return viewport_; }
  /// Caps of the last picture.
  [[nodiscard]] GstCaps* caps() const { return frames_ ? frames_->caps() : nullptr; }

 private:
  BufferPtr convertAll(const ScreenPixels& screen, const std::optional<ScreenOverlay>& overlay);
  const uint8_t* rowOf(const ScreenPixels& screen, const std::optional<ScreenOverlay>& overlay, int y, int thread);

  const int framerateFps_;
  const ConvertRows convertRows_ = fastestConversion();
  std::optional<Viewport> viewport_;
  std::optional<FramePool> frames_;
  /// Two rows for each thread, for what cannot be read where it lies.
  std::vector<uint32_t> rows_;
  TwoThreads threads_;
};

}  // namespace nestri
