// SPDX-License-Identifier: Apache-2.0
#include "pixel_writer.h"

#include <libyuv.h>

#include <atomic>

namespace nestri::view {
namespace {

struct Planes {
  /// In NV12 `u` has both differences, and there is no `v`.
  uint8_t *y, *u, *v;
  int yStride, uStride, vStride;
  int width, height;
};

Planes planesOf(const GstVideoFrame& frame) {
  const auto plane = [&](guint i) {
    return i < GST_VIDEO_FRAME_N_PLANES(&frame) ? static_cast<uint8_t*>(frame.data[i]) : nullptr;
  };
  const gint* stride = frame.info.stride;
  return {plane(0), plane(1), plane(2), stride[0], stride[1], stride[2], frame.info.width, frame.info.height};
}

Planes scale(const Planes& from, int width, int height, libyuv::FilterMode filter, std::vector<uint8_t>& memory) {
  const size_t area = static_cast<size_t>(width) * height;
  memory.resize(area * 3 / 2);
  uint8_t* y = memory.data();
  uint8_t* u = y + area;
  if (from.v == nullptr) {
    libyuv::NV12Scale(from.y, from.yStride, from.u, from.uStride, from.width, from.height, y, width, u, width, width,
                      height, filter);
    return {y, u, nullptr, width, width, 0, width, height};
  }
  uint8_t* v = u + area / 4;
  libyuv::I420Scale(from.y, from.yStride, from.u, from.uStride, from.v, from.vStride, from.width, from.height, y, width,
                    u, width / 2, v, width / 2, width, height, filter);
  return {y, u, v, width, width / 2, width / 2, width, height};
}

bool convertRows(const Planes& from, SDL_YUV_CONVERSION_MODE colours, uint8_t* pixels, int pitch) {
  const auto* matrix = colours == SDL_YUV_CONVERSION_JPEG    ? &libyuv::kYuvJPEGConstants
                       : colours == SDL_YUV_CONVERSION_BT601 ? &libyuv::kYuvI601Constants
                                                             : &libyuv::kYuvH709Constants;
  const auto& [y, u, v, yStride, uStride, vStride, width, height] = from;
  if (v == nullptr)
    return libyuv::NV12ToARGBMatrix(y, yStride, u, uStride, pixels, pitch, matrix, width, height) == 0;
  return libyuv::I420ToARGBMatrix(y, yStride, u, uStride, v, vStride, pixels, pitch, matrix, width, height) == 0;
}

bool convert(const Planes& from, SDL_YUV_CONVERSION_MODE colours, uint8_t* pixels, int pitch, TwoThreads& threads) {
  std::atomic<bool> isDone{true};
  threads.share(from.height, [&](int first, int rows, int /*thread*/) {
    Planes band = from;
    band.height = rows;
    band.y += first * from.yStride;
    band.u += first / 2 * from.uStride;
    if (band.v != nullptr)
      band.v += first / 2 * from.vStride;
    if (!convertRows(band, colours, pixels + first * pitch, pitch))
      isDone = false;
  });
  return isDone;
}

}  // namespace

SDL_YUV_CONVERSION_MODE coloursOf(const GstVideoInfo& format) {
  if (format.colorimetry.range == GST_VIDEO_COLOR_RANGE_0_255)
    return SDL_YUV_CONVERSION_JPEG;
  return format.colorimetry.matrix == GST_VIDEO_COLOR_MATRIX_BT601 ? SDL_YUV_CONVERSION_BT601
                                                                   : SDL_YUV_CONVERSION_BT709;
}

bool PixelWriter::write(const GstVideoFrame& frame, SDL_Surface& target, SDL_Rect rect, bool isPixelArt) {
  Planes planes = planesOf(frame);
  if (planes.width != rect.w || planes.height != rect.h)
    planes = scale(planes, rect.w, rect.h, isPixelArt ? libyuv::kFilterNone : libyuv::kFilterBilinear, scaled_);
  uint8_t* corner =
      static_cast<uint8_t*>(target.pixels) + rect.y * target.pitch + rect.x * target.format->BytesPerPixel;
  const Uint32 format = target.format->format;
  if (format == SDL_PIXELFORMAT_XRGB8888 || format == SDL_PIXELFORMAT_ARGB8888)
    return convert(planes, coloursOf(frame.info), corner, target.pitch, threads_);
  const int pitch = 4 * rect.w;
  converted_.resize(static_cast<size_t>(pitch) * rect.h);
  return convert(planes, coloursOf(frame.info), converted_.data(), pitch, threads_) &&
         SDL_ConvertPixels(rect.w, rect.h, SDL_PIXELFORMAT_XRGB8888, converted_.data(), pitch, format, corner,
                           target.pitch) == 0;
}

}  // namespace nestri::view
