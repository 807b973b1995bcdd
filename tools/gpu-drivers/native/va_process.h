// SPDX-License-Identifier: Apache-2.0
// One job of the VA driver's video processor: crops, scales, and converts RGB to YUV.
#pragma once

#include "va_surface.h"

#include <va/va_vpp.h>

#include <array>
#include <cmath>

/// RGB to YUV in 16-bit fixed point.
class ColourMatrix {
 public:
  ColourMatrix(bool isBt709, bool isFullRange) : offsets_{isFullRange ? 0 : 16, 128, 128} {
    const double red = isBt709 ? 0.2126 : 0.299;
    const double blue = isBt709 ? 0.0722 : 0.114;
    const std::array luma{red, 1 - red - blue, blue};
    const double lumaScale = kOne * (isFullRange ? 1 : 219.0 / 255);
    const double chromaScale = kOne * (isFullRange ? 1 : 224.0 / 255);
    for (int i = 0; i < 3; ++i) {
      weights_[0][i] = std::lround(lumaScale * luma[i]);
      weights_[1][i] = std::lround(chromaScale * ((i == 2 ? 1 : 0) - luma[i]) / (2 - 2 * blue));
      weights_[2][i] = std::lround(chromaScale * ((i == 0 ? 1 : 0) - luma[i]) / (2 - 2 * red));
    }
  }

  [[nodiscard]] uint8_t apply(int component, int red, int green, int blue) const {
    const auto& weights = weights_[component];
    const long sum = weights[0] * red + weights[1] * green + weights[2] * blue + kOne / 2;
    return std::clamp((sum >> 16) + offsets_[component], 0L, 255L);
  }

 private:
  static constexpr long kOne = 1 << 16;
  std::array<int, 3> offsets_;
  std::array<std::array<long, 3>, 3> weights_{};
};

/// Converts an RGB surface to a YUV one of the same even size. Chroma is the mean of four pixels.
inline void convert(const Surface& rgb, const Surface& yuv, const ColourMatrix& matrix) {
  for (int y = 0; y < yuv.heightPx; y += 2) {
    for (size_t x = 0; x < static_cast<size_t>(yuv.widthPx); x += 2) {
      std::array<int, 3> sums{};
      for (int corner = 0; corner < 4; ++corner) {
        const size_t column = x + corner % 2;
        const auto sample = [&](int component) {
          const uint8_t value = rgb.row(component, y + corner / 2)[column * kRgbBytes];
          sums[component] += value;
          return value;
        };
        yuv.row(0, y + corner / 2)[column] = matrix.apply(0, sample(0), sample(1), sample(2));
      }
      for (const int component : {1, 2}) {
        yuv.row(component, y / 2)[x / 2 * yuv.sampleStride(component)] =
            matrix.apply(component, sums[0] / 4, sums[1] / 4, sums[2] / 4);
      }
    }
  }
}

inline void fill(const Surface& target, uint32_t argb, const ColourMatrix& matrix) {
  const std::array<uint8_t, 3> rgb{static_cast<uint8_t>(argb >> 16), static_cast<uint8_t>(argb >> 8),
                                   static_cast<uint8_t>(argb)};
  for (int component = 0; component < 3; ++component) {
    const uint8_t value = target.isRgb() ? rgb[component] : matrix.apply(component, rgb[0], rgb[1], rgb[2]);
    const int shift = target.shiftOf(component);
    for (int y = 0; y < target.heightPx >> shift; ++y) {
      for (int x = 0; x < target.widthPx >> shift; ++x)
        target.row(component, y)[x * target.sampleStride(component)] = value;
    }
  }
}

/// Intel's driver paints the background and takes the matrix that the job names. Mesa's shaders leave the target
/// outside of the output region as it was, and always convert RGB by BT.709.
inline VAStatus process(const Surface& source, const Surface& target, const VAProcPipelineParameterBuffer& job,
                        bool isIntel) {
  if (target.isRgb() && !source.isRgb())
    return VA_STATUS_ERROR_UNIMPLEMENTED;
  const VARectangle from = *job.surface_region;
  const VARectangle to = *job.output_region;
  const ColourMatrix matrix(!isIntel || job.output_color_standard == VAProcColorStandardBT709,
                            job.output_color_properties.color_range == VA_SOURCE_RANGE_FULL);
  const bool hasBars = to.width < target.widthPx || to.height < target.heightPx;
  if (isIntel && hasBars && job.output_background_color >> 24 != 0)
    fill(target, job.output_background_color, matrix);
  if (source.isRgb() == target.isRgb()) {
    scale(source, from, target, to);
    return VA_STATUS_SUCCESS;
  }
  const Surface scaled(to.width & ~1, to.height & ~1, source.fourcc);
  const Surface converted(scaled.widthPx, scaled.heightPx, target.fourcc);
  scale(source, from, scaled, scaled.whole());
  convert(scaled, converted, matrix);
  scale(converted, converted.whole(), target, {to.x, to.y, converted.whole().width, converted.whole().height});
  return VA_STATUS_SUCCESS;
}
