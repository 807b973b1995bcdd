// SPDX-License-Identifier: Apache-2.0
#include "frame_compare.h"

#include <gst/video/video.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <vector>

namespace nestri {
namespace {

constexpr int kComparedBlockPx = 8;

class MappedFrame {
 public:
  MappedFrame(GstSample* format, GstBuffer* buffer, GstMapFlags access) {
    GstVideoInfo info;
    isMapped = gst_video_info_from_caps(&info, gst_sample_get_caps(format)) != FALSE &&
               gst_video_frame_map(&frame, &info, buffer, access) != FALSE;
  }
  ~MappedFrame() {
    if (isMapped)
      gst_video_frame_unmap(&frame);
  }
  MappedFrame(const MappedFrame&) = delete;
  MappedFrame& operator=(const MappedFrame&) = delete;

  [[nodiscard]] double blockMean(int plane, int left, int top) const {
    const auto* pixels = static_cast<const uint8_t*>(frame.data[plane]);
    int sum = 0;
    for (int y = top; y < top + kComparedBlockPx; ++y) {
      for (int x = left; x < left + kComparedBlockPx; ++x)
        sum += pixels[y * frame.info.stride[plane] + x];
    }
    return static_cast<double>(sum) / (kComparedBlockPx * kComparedBlockPx);
  }

  GstVideoFrame frame{};
  bool isMapped = false;
};

void scaleToFit(const GstVideoFrame& source, GstVideoFrame& target) {
  const GstVideoRectangle from{0, 0, source.info.width, source.info.height};
  const GstVideoRectangle whole{0, 0, target.info.width, target.info.height};
  GstVideoRectangle to;
  gst_video_center_rect(&from, &whole, &to, TRUE);
  GstStructure* options =
      gst_structure_new("options", GST_VIDEO_CONVERTER_OPT_DEST_X, G_TYPE_INT, to.x, GST_VIDEO_CONVERTER_OPT_DEST_Y,
                        G_TYPE_INT, to.y, GST_VIDEO_CONVERTER_OPT_DEST_WIDTH, G_TYPE_INT, to.w,
                        GST_VIDEO_CONVERTER_OPT_DEST_HEIGHT, G_TYPE_INT, to.h, nullptr);
  // The samples are compared as they are. The stream's colour description is checked on its own.
  target.info.colorimetry = source.info.colorimetry;
  target.info.chroma_site = source.info.chroma_site;
  // The converter refuses frames that differ in these.
  target.info.fps_n = source.info.fps_n;
  target.info.fps_d = source.info.fps_d;
  target.info.interlace_mode = source.info.interlace_mode;
  const CPtr<GstVideoConverter, &gst_video_converter_free> scaler(
      gst_video_converter_new(&source.info, &target.info, options));
  gst_video_converter_frame(scaler.get(), &source, &target);
}

std::vector<double> blockMeans(const MappedFrame& mapped, int plane) {
  const int columns = GST_VIDEO_FRAME_COMP_WIDTH(&mapped.frame, plane) / kComparedBlockPx;
  const int rows = GST_VIDEO_FRAME_COMP_HEIGHT(&mapped.frame, plane) / kComparedBlockPx;
  std::vector<double> means;
  for (int y = 0; y < rows * kComparedBlockPx; y += kComparedBlockPx) {
    for (int x = 0; x < columns * kComparedBlockPx; x += kComparedBlockPx)
      means.push_back(mapped.blockMean(plane, x, y));
  }
  return means;
}

}  // namespace

FrameDifference compareFrames(GstSample* source, GstSample* decoded) {
  const BufferPtr canvas(gst_buffer_copy_deep(gst_sample_get_buffer(decoded)));
  // Otherwise a scaler that fails would make every frame right.
  gst_buffer_memset(canvas.get(), 0, 0, gst_buffer_get_size(canvas.get()));
  const MappedFrame original(source, gst_sample_get_buffer(source), GST_MAP_READ);
  const MappedFrame actual(decoded, gst_sample_get_buffer(decoded), GST_MAP_READ);
  MappedFrame expected(decoded, canvas.get(), GST_MAP_WRITE);
  if (!original.isMapped || !actual.isMapped || !expected.isMapped)
    return {};
  scaleToFit(original.frame, expected.frame);
  FrameDifference difference;
  // Keeps the result of equal frames finite.
  double worstSquare = 0.01;
  for (int plane = 0; plane < 3; ++plane) {
    const std::vector<double> means = blockMeans(actual, plane);
    if (means.empty())
      continue;
    if (plane == 0)
      difference.brightest = std::ranges::max(means);
    std::vector<double> errors = blockMeans(expected, plane);
    std::ranges::transform(errors, means, errors.begin(), [](double a, double b) { return std::abs(a - b); });
    const double squares = std::inner_product(errors.begin(), errors.end(), errors.begin(), 0.0);
    worstSquare = std::max(worstSquare, squares / static_cast<double>(errors.size()));
    const auto middle = errors.begin() + std::ssize(errors) / 2;
    std::ranges::nth_element(errors, middle);
    difference.medianError = std::max(difference.medianError, *middle);
  }
  difference.psnrDb = 10 * std::log10(255 * 255 / worstSquare);
  return difference;
}

}  // namespace nestri
