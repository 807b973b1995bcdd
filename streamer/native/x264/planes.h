// SPDX-License-Identifier: Apache-2.0
// A picture in 4:2:0 as the encoder's parts look at it, and its macroblocks.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

namespace nestri {

inline constexpr int kMacroblockPx = 16;
/// H.264's quantizers go from 0, the finest, to one less than this.
inline constexpr int kQuantizers = 52;

/// Samples of one kind; lent.
struct Plane {
  uint8_t* first;
  ptrdiff_t strideBytes;
  /// From one sample to the next: 2 where both colours share a plane.
  ptrdiff_t stepBytes;

  [[nodiscard]] uint8_t& operator()(int x, int y) const { return first[y * strideBytes + x * stepBytes]; }
  /// The part that begins there.
  [[nodiscard]] Plane from(int x, int y) const { return {&(*this)(x, y), strideBytes, stepBytes}; }
};

/// Brightness, then both colours at half of its size.
using Planes = std::array<Plane, 3>;

inline Planes planesFrom(const Planes& planes, int x, int y) {
  return {planes[0].from(x, y), planes[1].from(x / 2, y / 2), planes[2].from(x / 2, y / 2)};
}

/// Macroblocks are numbered row by row. Sizes are even, and at least that of one.
struct Grid {
  struct Box {
    int x;
    int y;
    int widthPx;
    int heightPx;
  };

  int widthPx;
  int heightPx;

  [[nodiscard]] int columns() const { return (widthPx + kMacroblockPx - 1) / kMacroblockPx; }
  [[nodiscard]] int blocks() const { return columns() * ((heightPx + kMacroblockPx - 1) / kMacroblockPx); }
  /// What the picture has of a macroblock.
  [[nodiscard]] Box boxOf(int block) const {
    const int x = block % columns() * kMacroblockPx;
    const int y = block / columns() * kMacroblockPx;
    return {x, y, std::min(kMacroblockPx, widthPx - x), std::min(kMacroblockPx, heightPx - y)};
  }
};

}  // namespace nestri
