// SPDX-License-Identifier: Apache-2.0
#include "screen_converter.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace nestri {
namespace {

/// A smaller frame is converted in about the time that a second thread needs to wake.
constexpr int kTwoThreadsFromPixels = 500'000;

/// Row `y` of a plane.
uint8_t* rowOf(const GstVideoFrame& frame, int plane, int y) {
  return static_cast<uint8_t*>(GST_VIDEO_FRAME_PLANE_DATA(&frame, plane)) +
         static_cast<ptrdiff_t>(y) * GST_VIDEO_FRAME_PLANE_STRIDE(&frame, plane);
}

/// Row `y` of a screen as BGRx.
void readRow(const ScreenPixels& screen, int y, uint32_t* row) {
  const uint8_t* first = screen.first + static_cast<ptrdiff_t>(y) * screen.strideBytes;
  if (screen.format == GST_VIDEO_FORMAT_BGRx) {
    std::memcpy(row, first, static_cast<size_t>(screen.widthPx) * 4);
    return;
  }
  const GstVideoFormatInfo* format = gst_video_format_get_info(screen.format);
  gpointer planes[GST_VIDEO_MAX_PLANES] = {const_cast<uint8_t*>(first)};
  const gint strides[GST_VIDEO_MAX_PLANES] = {screen.strideBytes};
  // To A, R, G, B.
  format->unpack_func(format, GST_VIDEO_PACK_FLAG_NONE, row, planes, strides, 0, 0, screen.widthPx);
  std::transform(row, row + screen.widthPx, row, [](uint32_t pixel) { return __builtin_bswap32(pixel); });
}

uint32_t mix(uint32_t under, uint32_t over) {
  const uint32_t rest = 255 - (over >> 24);
  const auto dim = [&](int shift) { return ((under >> shift & 0xFF) * rest + 127) / 255 << shift; };
  return over + dim(0) + dim(8) + dim(16);
}

void widen(const uint8_t* from, int count, int shift, uint8_t* to) {
  std::transform(from, from + count, reinterpret_cast<uint16_t*>(to),
                 [shift](uint8_t sample) { return static_cast<uint16_t>(sample << shift); });
}

template <typename Sample>
void interleave(const ColourRows& from, int count, int shift, uint8_t* to) {
  const uint8_t* __restrict cb = from.cb;
  const uint8_t* __restrict cr = from.cr;
  auto* __restrict pairs = reinterpret_cast<Sample*>(to);
  for (ptrdiff_t x = 0; x < count; ++x) {
    pairs[2 * x] = static_cast<Sample>(cb[x] << shift);
    pairs[2 * x + 1] = static_cast<Sample>(cr[x] << shift);
  }
}

std::optional<ScreenOverlay> relativeTo(const Viewport& area, std::optional<ScreenOverlay> overlay) {
  if (overlay) {
    overlay->x -= area.x;
    overlay->y -= area.y;
  }
  return overlay;
}

}  // namespace

ScreenPixels crop(const ScreenPixels& screen, const Viewport& viewport) {
  const auto& [x, y, size, desktop] = viewport;
  const int pixelBytes = GST_VIDEO_FORMAT_INFO_PSTRIDE(gst_video_format_get_info(screen.format), 0);
  const uint8_t* first = screen.first + static_cast<ptrdiff_t>(y) * screen.strideBytes + x * pixelBytes;
  return {screen.format, first, screen.strideBytes, size.widthPx, size.heightPx};
}

const uint8_t* ScreenConverter::rowOf(const ScreenPixels& screen, const std::optional<ScreenOverlay>& overlay, int y,
                                      int thread) {
  const bool isCovered = overlay && y >= overlay->y && y < overlay->y + overlay->heightPx;
  if (screen.format == GST_VIDEO_FORMAT_BGRx && !isCovered)
    return screen.first + static_cast<ptrdiff_t>(y) * screen.strideBytes;
  uint32_t* row = rows_.data() + static_cast<ptrdiff_t>(2 * thread + y % 2) * screen.widthPx;
  readRow(screen, y, row);
  if (isCovered) {
    const uint32_t* over = overlay->pixels + static_cast<ptrdiff_t>(y - overlay->y) * overlay->widthPx;
    const int end = std::min(overlay->x + overlay->widthPx, screen.widthPx);
    for (int x = std::max(0, overlay->x); x < end; ++x)
      row[x] = mix(row[x], over[x - overlay->x]);
  }
  return reinterpret_cast<const uint8_t*>(row);
}

Viewport ScreenConverter::areaIn(FrameSize screen) const {
  Viewport area = viewport_ && viewport_->liesIn(screen) ? *viewport_ : Viewport{.size = screen};
  area.desktop = screen;
  return area;
}

template <typename Fill>
void ScreenConverter::writePair(const GstVideoFrame& frame, int y, int thread, Fill fill) {
  const int next = std::min(y + 1, GST_VIDEO_FRAME_HEIGHT(&frame) - 1);
  const int width = GST_VIDEO_FRAME_WIDTH(&frame);
  const int half = (width + 1) / 2;
  const GstVideoFormat format = GST_VIDEO_FRAME_FORMAT(&frame);
  const bool isPlanar = GST_VIDEO_FRAME_N_PLANES(&frame) == 3;
  const ColourRows target{.widthPx = width,
                          .upperLuma = nestri::rowOf(frame, 0, y),
                          .lowerLuma = nestri::rowOf(frame, 0, next),
                          .cb = nestri::rowOf(frame, 1, y / 2),
                          .cr = isPlanar ? nestri::rowOf(frame, 2, y / 2) : nullptr};
  if (format == GST_VIDEO_FORMAT_I420)
    return fill(y, next, thread, target);
  ColourRows rows = target;
  rows.cb = samples_.data() + static_cast<ptrdiff_t>(thread) * 4 * width;
  rows.cr = rows.cb + width;
  if (format == GST_VIDEO_FORMAT_NV12) {
    fill(y, next, thread, rows);
    return interleave<uint8_t>(rows, half, 0, target.cb);
  }
  rows.upperLuma = rows.cr + width;
  rows.lowerLuma = rows.upperLuma + width;
  fill(y, next, thread, rows);
  // A desktop has 8 bits. P010 keeps its 10 at the top of each sample.
  const int shift = isPlanar ? 2 : 8;
  widen(rows.upperLuma, width, shift, target.upperLuma);
  widen(rows.lowerLuma, width, shift, target.lowerLuma);
  if (!isPlanar)
    return interleave<uint16_t>(rows, half, shift, target.cb);
  widen(rows.cb, half, shift, target.cb);
  widen(rows.cr, half, shift, target.cr);
}

template <typename Fill>
BufferPtr ScreenConverter::makeFrame(FrameSize size, Fill fill) {
  const auto [widthPx, heightPx] = size;
  if (!frames_ || frames_->info().width != widthPx || frames_->info().height != heightPx) {
    frames_.emplace(widthPx, heightPx, framerateFps_, format_);
    samples_.resize(static_cast<size_t>(widthPx) * 8);
    rows_.resize(static_cast<size_t>(widthPx) * 4);
  }
  BufferPtr frame = frames_->take();
  GstVideoFrame video;
  if (!frame || gst_video_frame_map(&video, &frames_->info(), frame.get(), GST_MAP_WRITE) == FALSE)
    return nullptr;
  const auto writeBand = [&](int firstRow, int rows, int thread) {
    for (int y = firstRow; y < firstRow + rows; y += 2)
      writePair(video, y, thread, fill);
  };
  if (widthPx * heightPx < kTwoThreadsFromPixels)
    writeBand(0, heightPx, 0);
  else
    threads_.share(heightPx, writeBand);
  gst_video_frame_unmap(&video);
  return frame;
}

BufferPtr ScreenConverter::convert(const ScreenPixels& screen, const std::optional<ScreenOverlay>& overlay) {
  const Viewport area = areaIn({screen.widthPx, screen.heightPx});
  const ScreenPixels pixels = crop(screen, area);
  const auto moved = relativeTo(area, overlay);
  return makeFrame(area.size, [&](int y, int next, int thread, ColourRows rows) {
    rows.upper = rowOf(pixels, moved, y, thread);
    rows.lower = rowOf(pixels, moved, next, thread);
    rows.aheadBytes = 2 * static_cast<ptrdiff_t>(pixels.strideBytes);
    convertRows_(rows);
  });
}

BufferPtr ScreenConverter::convert(const DirectFrame& frame, const Viewport& area,
                                   const std::optional<ScreenOverlay>& overlay) {
  const auto moved = relativeTo(area, overlay);
  return makeFrame({frame.widthPx(), frame.heightPx()},
                   [&](int y, int next, int, const ColourRows& rows) { copyRows(frame, moved, y, next, rows); });
}

}  // namespace nestri
