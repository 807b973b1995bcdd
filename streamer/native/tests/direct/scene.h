// SPDX-License-Identifier: Apache-2.0
// What the game of the direct frames' tests draws: four coloured quarters, and the frame's number as bars along the top
// and along the bottom.
#pragma once

#include <cstdint>
#include <vector>

namespace nestri::test {

constexpr int kSceneBars = 16;
constexpr int kBarRowsPx = 8;

struct SceneBox {
  int x;
  int y;
  int widthPx;
  int heightPx;
  uint32_t rgb;
};

/// Later boxes cover earlier ones.
inline std::vector<SceneBox> sceneOf(unsigned frame, int widthPx, int heightPx) {
  std::vector<SceneBox> boxes{{0, 0, widthPx, heightPx, 0xE02010},
                              {widthPx / 2, 0, widthPx, heightPx, 0x30D040},
                              {0, heightPx / 2, widthPx, heightPx, 0x2030F0},
                              {widthPx / 2, heightPx / 2, widthPx, heightPx, 0xC0B000 + frame % 256}};
  for (int bar = 0; bar < kSceneBars; ++bar) {
    for (const int y : {0, heightPx - kBarRowsPx})
      boxes.push_back({widthPx * bar / kSceneBars, y, widthPx, kBarRowsPx, (frame >> bar & 1) * 0xFFFFFF});
  }
  return boxes;
}

/// `brightnessAt(x)` reads one row of the bars.
template <typename Brightness>
unsigned numberIn(int widthPx, Brightness brightnessAt) {
  unsigned number = 0;
  for (int bar = 0; bar < kSceneBars; ++bar)
    number |= (brightnessAt(widthPx * (2 * bar + 1) / (2 * kSceneBars)) >= 128 ? 1U : 0U) << bar;
  return number;
}

}  // namespace nestri::test
