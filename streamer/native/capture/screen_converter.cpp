// SPDX-License-Identifier: Apache-2.0
#include "screen_converter.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace nestri {
namespace {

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

bool contains(const ScreenPixels& screen, const Viewport& viewport) {
  const auto& [x, y, size, desktop] = viewport;
  return x >= 0 && y >= 0 && size.widthPx > 0 && size.heightPx > 0 && size.widthPx <= screen.widthPx - x &&
         size.heightPx <= screen.heightPx - y;
}

}  // namespace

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

BufferPtr ScreenConverter::convert(const ScreenPixels& screen, const std::optional<ScreenOverlay>& overlay) {
  if (!viewport_ || !contains(screen, *viewport_))
    return convertAll(screen, overlay);
  const auto& [x, y, size, desktop] = *viewport_;
  const int pixelBytes = GST_VIDEO_FORMAT_INFO_PSTRIDE(gst_video_format_get_info(screen.format), 0);
  const uint8_t* first = screen.first + static_cast<ptrdiff_t>(y) * screen.strideBytes + x * pixelBytes;
  std::optional<ScreenOverlay> moved = overlay;
  if (moved) {
    moved->x -= x;
    moved->y -= y;
  }
  return convertAll({screen.format, first, screen.strideBytes, size.widthPx, size.heightPx}, moved);
}

BufferPtr ScreenConverter::convertAll(const ScreenPixels& screen, const std::optional<ScreenOverlay>& overlay) {
  const auto& [format, first, strideBytes, widthPx, heightPx] = screen;
  if (!frames_ || frames_->info().width != widthPx || frames_->info().height != heightPx) {
    frames_.emplace(widthPx, heightPx, framerateFps_);
    rows_.resize(static_cast<size_t>(widthPx) * 4);
  }
  BufferPtr frame = frames_->take();
  GstVideoFrame video;
  if (!frame || gst_video_frame_map(&video, &frames_->info(), frame.get(), GST_MAP_WRITE) == FALSE)
    return nullptr;
  threads_.share(heightPx, [&](int firstRow, int rows, int thread) {
    for (int y = firstRow; y < firstRow + rows; y += 2) {
      const int next = std::min(y + 1, screen.heightPx - 1);
      convertRows_({.upper = rowOf(screen, overlay, y, thread),
                    .lower = rowOf(screen, overlay, next, thread),
                    .widthPx = screen.widthPx,
                    .upperLuma = nestri::rowOf(video, 0, y),
                    .lowerLuma = nestri::rowOf(video, 0, next),
                    .cb = nestri::rowOf(video, 1, y / 2),
                    .cr = nestri::rowOf(video, 2, y / 2)});
    }
  });
  gst_video_frame_unmap(&video);
  return frame;
}

}  // namespace nestri
