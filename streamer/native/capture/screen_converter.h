// SPDX-License-Identifier: Apache-2.0
// Converts captured screen pixels to the format of the encoder, in one pass. For one thread.
#pragma once

#include "colour_rows.h"
#include "common/framing.h"
#include "direct/direct_frame.h"
#include "frame_pool.h"
#include "native/base/two_threads.h"
#include "screen_pixels.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace nestri {

/// The part of a screen in `viewport`, which must lie in it.
ScreenPixels crop(const ScreenPixels& screen, const Viewport& viewport);

class ScreenConverter {
 public:
  /// `format` is I420, NV12, I420_10LE or P010_10LE.
  explicit ScreenConverter(int framerateFps, std::string format = "I420")
      : framerateFps_(framerateFps), format_(std::move(format)) {}

  /// A picture without a timestamp; null where there is no memory.
  BufferPtr convert(const ScreenPixels& screen, const std::optional<ScreenOverlay>& overlay = std::nullopt);
  /// The same for a direct frame, which shows `area` of the overlay's screen.
  BufferPtr convert(const DirectFrame& frame, const Viewport& area, const std::optional<ScreenOverlay>& overlay);
  /// Converts only this part from now on. It is ignored for a screen that does not contain it.
  void setViewport(const std::optional<Viewport>& viewport) { viewport_ = viewport; }
  [[nodiscard]] const std::optional<Viewport>& viewport() const { return viewport_; }
  /// The viewport, or the whole of a screen that does not contain it.
  [[nodiscard]] Viewport areaIn(FrameSize screen) const;
  /// Caps of the last picture.
  [[nodiscard]] GstCaps* caps() const { return frames_ ? frames_->caps() : nullptr; }

 private:
  /// `fill(y, next, thread, rows)` writes two rows of I420 to the planes of `rows`.
  template <typename Fill>
  BufferPtr makeFrame(FrameSize size, Fill fill);
  template <typename Fill>
  void writePair(const GstVideoFrame& frame, int y, int thread, Fill fill);
  const uint8_t* rowOf(const ScreenPixels& screen, const std::optional<ScreenOverlay>& overlay, int y, int thread);

  const int framerateFps_;
  const std::string format_;
  const ConvertRows convertRows_ = fastestConversion();
  std::optional<Viewport> viewport_;
  std::optional<FramePool> frames_;
  /// Two rows for each thread, for what cannot be read where it lies.
  std::vector<uint32_t> rows_;
  /// Two rows of I420 for each thread, on the way to another format. They stay in the cache.
  std::vector<uint8_t> samples_;
  TwoThreads threads_;
};

}  // namespace nestri
