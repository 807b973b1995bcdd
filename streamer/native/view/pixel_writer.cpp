// SPDX-License-Identifier: Apache-2.0
#include "pixel_writer.h"

#include <libyuv.h>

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

Planes scale(const Planes& from, int width, int height, std::vector<uint8_t>& memory) {
  const size_t area = static_cast<size_t>(width) * height;
  memory.resize(area * 3 / 2);
  uint8_t* y = memory.data();
  uint8_t* u = y + area;
  if (from.v == nullptr) {
    libyuv::NV12Scale(from.y, from.yStride, from.u, from.uStride, from.width, from.height, y, width, u, width, width,
                      height, libyuv::kFilterBilinear);
    return {y, u, nullptr, width, width, 0, width, height};
  }
  uint8_t* v = u + area / 4;
  libyuv::I420Scale(from.y, from.yStride, from.u, from.uStride, from.v, from.vStride, from.width, from.height, y, width,
                    u, width / 2, v, width / 2, width, height, libyuv::kFilterBilinear);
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

/// Hands the lower half to `helper`.
bool convert(const Planes& from, SDL_YUV_CONVERSION_MODE colours, uint8_t* pixels, int pitch, GstTaskPool* helper) {
  Planes upper = from, lower = from;
  upper.height = from.height / 4 * 2;
  lower.height -= upper.height;
  lower.y += upper.height * from.yStride;
  lower.u += upper.height / 2 * from.uStride;
  if (lower.v != nullptr)
    lower.v += upper.height / 2 * from.vStride;
  bool isLowerDone = false;
  auto convertLower = [&] { isLowerDone = convertRows(lower, colours, pixels + upper.height * pitch, pitch); };
  const auto run = [](void* work) { (*static_cast<decltype(convertLower)*>(work))(); };
  gpointer task = gst_task_pool_push(helper, run, &convertLower, nullptr);
  const bool isUpperDone = upper.height == 0 || convertRows(upper, colours, pixels, pitch);
  gst_task_pool_join(helper, task);
  return isUpperDone && isLowerDone;
}

}  // namespace

PixelWriter::PixelWriter() : helper_(gst_shared_task_pool_new()) {
  gst_task_pool_prepare(helper_.get(), nullptr);
}

PixelWriter::~PixelWriter() {
  gst_task_pool_cleanup(helper_.get());
}

SDL_YUV_CONVERSION_MODE coloursOf(const GstVideoInfo& format) {
  if (format.colorimetry.range == GST_VIDEO_COLOR_RANGE_0_255)
    return SDL_YUV_CONVERSION_JPEG;
  return format.colorimetry.matrix == GST_VIDEO_COLOR_MATRIX_BT601 ? SDL_YUV_CONVERSION_BT601
                                                                   : SDL_YUV_CONVERSION_BT709;
}

bool PixelWriter::write(const GstVideoFrame& frame, SDL_Surface& target, SDL_Rect rect) {
  Planes planes = planesOf(frame);
  if (planes.width != rect.w || planes.height != rect.h)
    planes = scale(planes, rect.w, rect.h, scaled_);
  uint8_t* corner =
      static_cast<uint8_t*>(target.pixels) + rect.y * target.pitch + rect.x * target.format->BytesPerPixel;
  const Uint32 format = target.format->format;
  if (format == SDL_PIXELFORMAT_XRGB8888 || format == SDL_PIXELFORMAT_ARGB8888)
    return convert(planes, coloursOf(frame.info), corner, target.pitch, helper_.get());
  const int pitch = 4 * rect.w;
  converted_.resize(static_cast<size_t>(pitch) * rect.h);
  return convert(planes, coloursOf(frame.info), converted_.data(), pitch, helper_.get()) &&
         SDL_ConvertPixels(rect.w, rect.h, SDL_PIXELFORMAT_XRGB8888, converted_.data(), pitch, format, corner,
                           target.pitch) == 0;
}

}  // namespace nestri::view
