// SPDX-License-Identifier: Apache-2.0
#include "tile_pattern.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <random>

namespace nestri {

std::vector<uint32_t> nextTilePattern(FrameSize size) {
  // Prime numbers, so that the edges lie on no driver's blocks.
  constexpr int kColumns = 13;
  constexpr int kRows = 7;
  // Strong colours show a wrong matrix or range best.
  constexpr std::array<uint32_t, 3> kLevels{10, 128, 245};
  static std::atomic<uint32_t> frames{0};
  std::mt19937 random(frames.fetch_add(1));
  const auto level = [&] { return kLevels.at(random() % kLevels.size()); };

  std::vector<uint32_t> pixels(static_cast<size_t>(size.widthPx) * size.heightPx);
  for (int tile = 0; tile < kColumns * kRows; ++tile) {
    uint32_t colour = 0xff;
    for (int channel = 0; channel < 3; ++channel)
      colour = colour << 8 | level();
    const int left = tile % kColumns * size.widthPx / kColumns;
    const int right = (tile % kColumns + 1) * size.widthPx / kColumns;
    for (int y = tile / kColumns * size.heightPx / kRows; y < (tile / kColumns + 1) * size.heightPx / kRows; ++y)
      std::fill_n(pixels.begin() + static_cast<ptrdiff_t>(y) * size.widthPx + left, right - left, colour);
  }
  return pixels;
}

ScreenPixels screenOf(const std::vector<uint32_t>& pixels, FrameSize size) {
  return {GST_VIDEO_FORMAT_BGRx, reinterpret_cast<const uint8_t*>(pixels.data()),
          size.widthPx * static_cast<int>(sizeof(uint32_t)), size.widthPx, size.heightPx};
}

}  // namespace nestri
