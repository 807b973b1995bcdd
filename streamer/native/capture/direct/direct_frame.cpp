// SPDX-License-Identifier: Apache-2.0
#include "direct_frame.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <ranges>

namespace nestri {
namespace {

constexpr int kBlackLuma = 16;
constexpr int kGreyChroma = 128;
constexpr int kOpaque = 255;
/// A driver may round a multisampled pixel differently for a copy and for a swap.
constexpr int kMaxSampleError = 2;
constexpr int kMinContrast = 16;

uint32_t overlayPixel(const ScreenOverlay& overlay, int x, int y) {
  const auto [column, row] = std::pair(x - overlay.x, y - overlay.y);
  const bool isInside = column >= 0 && column < overlay.widthPx && row >= 0 && row < overlay.heightPx;
  return isInside ? overlay.pixels[static_cast<ptrdiff_t>(row) * overlay.widthPx + column] : 0;
}

/// The conversion is linear, so this equals blending the colours first.
uint8_t blendSample(int under, int over, int zero, int opacity) {
  return static_cast<uint8_t>(std::clamp(over + (under - zero) * (kOpaque - opacity) / kOpaque, 0, UINT8_MAX));
}

void blendOverlay(const ScreenOverlay& overlay, int y, int next, const ColourRows& rows) {
  for (int x = std::max(0, overlay.x) & ~1; x < std::min(overlay.x + overlay.widthPx, rows.widthPx); x += 2) {
    const int right = std::min(x + 1, rows.widthPx - 1);
    const std::array over{overlayPixel(overlay, x, y), overlayPixel(overlay, right, y), overlayPixel(overlay, x, next),
                          overlayPixel(overlay, right, next)};
    const auto* const bytes = reinterpret_cast<const uint8_t*>(over.data());
    std::array<uint8_t, 4> luma{};
    uint8_t cb = 0;
    uint8_t cr = 0;
    convertRowsPlainly({bytes, bytes + 2 * sizeof(uint32_t), 2, luma.data(), luma.data() + 2, &cb, &cr});
    // At an odd edge, two of these are one sample. So all are read before any is written.
    const std::array targets{rows.upperLuma + x, rows.upperLuma + right, rows.lowerLuma + x, rows.lowerLuma + right};
    int opacities = 0;
    for (size_t at = 0; at < over.size(); ++at) {
      const auto opacity = static_cast<int>(over[at] >> 24);
      luma[at] = blendSample(*targets[at], luma[at], kBlackLuma, opacity);
      opacities += opacity;
    }
    for (size_t at = 0; at < over.size(); ++at)
      *targets[at] = luma[at];
    rows.cb[x / 2] = blendSample(rows.cb[x / 2], cb, kGreyChroma, opacities / 4);
    rows.cr[x / 2] = blendSample(rows.cr[x / 2], cr, kGreyChroma, opacities / 4);
  }
}

bool isNear(const uint8_t* first, const uint8_t* second, int count) {
  return std::memcmp(first, second, static_cast<size_t>(count)) == 0 ||
         std::equal(first, first + count, second, [](int a, int b) { return std::abs(a - b) <= kMaxSampleError; });
}

/// BT.709 in 256ths. GStreamer's fast converter is up to 6 levels too dark, which would show when a game stops drawing.
uint32_t bgrxOf(int luma, int cb, int cr) {
  const int grey = 298 * (luma - kBlackLuma) + 128;
  const auto level = [&](int ofCb, int ofCr) {
    const int sum = grey + ofCb * (cb - kGreyChroma) + ofCr * (cr - kGreyChroma);
    return static_cast<uint32_t>(std::clamp(sum >> 8, 0, UINT8_MAX));
  };
  return level(0, 459) << 16 | level(-55, -136) << 8 | level(541, 0);
}

}  // namespace

void copyRows(const DirectFrame& frame, const std::optional<ScreenOverlay>& overlay, int y, int next,
              const ColourRows& rows) {
  const size_t width = frame.size.widthPx;
  std::memcpy(rows.upperLuma, frame.luma(y), width);
  std::memcpy(rows.lowerLuma, frame.luma(next), width);
  std::memcpy(rows.cb, frame.cb(y), (width + 1) / 2);
  std::memcpy(rows.cr, frame.cr(y), (width + 1) / 2);
  if (overlay && next >= overlay->y && y < overlay->y + overlay->heightPx)
    blendOverlay(*overlay, y, next, rows);
}

Likeness compare(const DirectFrame& frame, const ScreenPixels& screen) {
  const int width = screen.widthPx;
  const int half = (width + 1) / 2;
  std::vector<uint8_t> samples(static_cast<size_t>(width) * 4);
  const auto sampleRow = [&](ptrdiff_t row) { return samples.data() + row * width; };
  const auto pixelRow = [&](ptrdiff_t y) { return screen.first + y * screen.strideBytes; };
  const ConvertRows convertRows = fastestConversion();
  const int corner = frame.luma(0)[0];
  bool isFlat = true;
  for (int y = 0; y < screen.heightPx; y += 2) {
    const int next = std::min(y + 1, screen.heightPx - 1);
    const ColourRows rows{pixelRow(y), pixelRow(next), width, sampleRow(0), sampleRow(1), sampleRow(2), sampleRow(3)};
    convertRows(rows);
    if (!isNear(rows.upperLuma, frame.luma(y), width) || !isNear(rows.lowerLuma, frame.luma(next), width) ||
        !isNear(rows.cb, frame.cb(y), half) || !isNear(rows.cr, frame.cr(y), half))
      return Likeness::different;
    isFlat = isFlat && std::all_of(rows.upperLuma, rows.upperLuma + width,
                                   [corner](int luma) { return std::abs(luma - corner) < kMinContrast; });
  }
  return isFlat ? Likeness::flat : Likeness::same;
}

std::vector<uint32_t> toBgrx(const DirectFrame& frame) {
  std::vector<uint32_t> pixels(size_t{frame.size.widthPx} * frame.size.heightPx);
  const int width = frame.widthPx();
  // With chroma for each pixel, the compiler uses vector instructions.
  std::vector<uint8_t> cb(frame.size.widthPx);
  std::vector<uint8_t> cr(frame.size.widthPx);
  for (int y = 0; y < frame.heightPx(); ++y) {
    for (int x = 0; y % 2 == 0 && x < width; ++x) {
      cb[x] = frame.cb(y)[x / 2];
      cr[x] = frame.cr(y)[x / 2];
    }
    std::ranges::transform(
        std::views::iota(0, width), pixels.begin() + static_cast<ptrdiff_t>(y) * width,
        [luma = frame.luma(y), b = cb.data(), r = cr.data()](int x) { return bgrxOf(luma[x], b[x], r[x]); });
  }
  return pixels;
}

}  // namespace nestri
