// SPDX-License-Identifier: Apache-2.0
// The pixels of a VA surface or image, in NV12 or I420, and their scaling.
#pragma once

#include "chip.h"

#include <va/va.h>

#include <algorithm>
#include <cstring>

/// Copies share their pixels, as a derived image does with its surface.
struct Surface {
  Surface(int width, int height, uint32_t fourcc)
      : widthPx(width), heightPx(height), isPlanar(fourcc == VA_FOURCC_I420), pitchBytes((width + 63) / 64 * 64),
        lumaBytes(pitchBytes * ((height + 15) / 16 * 16)), pixels(std::make_shared<ByteStream>(2 * lumaBytes)) {}

  /// Component 0 is Y, 1 is U and 2 is V.
  [[nodiscard]] uint32_t offsetOf(int component) const {
    if (component < 2)
      return component * lumaBytes;
    return lumaBytes + (isPlanar ? lumaBytes / 2 : 1);
  }
  [[nodiscard]] uint8_t* row(int component, int y) const { return &(*pixels)[offsetOf(component) + y * pitchBytes]; }
  [[nodiscard]] size_t sampleStride(int component) const { return component == 0 || isPlanar ? 1 : 2; }
  [[nodiscard]] VARectangle whole() const {
    return {0, 0, static_cast<uint16_t>(widthPx), static_cast<uint16_t>(heightPx)};
  }

  int widthPx;
  int heightPx;
  bool isPlanar;
  uint32_t pitchBytes;
  uint32_t lumaBytes;
  std::shared_ptr<ByteStream> pixels;
  /// True from an encode until somebody waits for it, because a real chip is never done at once.
  bool isBusy = false;
};

/// Scales by nearest neighbour. Beyond the source's edge its last pixel repeats. Like Mesa, it leaves the target
/// outside of `to` as it was.
inline void scale(const Surface& source, VARectangle from, const Surface& target, VARectangle to) {
  const VARectangle whole = target.whole();
  const auto isWhole = [&](const VARectangle& region) { return std::memcmp(&region, &whole, sizeof whole) == 0; };
  if (isWhole(from) && isWhole(to) && isWhole(source.whole()) && source.isPlanar == target.isPlanar) {
    *target.pixels = *source.pixels;
    return;
  }
  for (int component = 0; component < 3; ++component) {
    const int shift = component == 0 ? 0 : 1;
    const auto nearest = [shift](int index, int start, int fromSize, int toSize, int limit) {
      return std::min((start >> shift) + (2 * index + 1) * fromSize / (2 * toSize), (limit >> shift) - 1);
    };
    std::vector<size_t> columns(std::min<int>(to.width, target.widthPx - to.x) >> shift);
    for (int x = 0; size_t & column : columns)
      column = nearest(x++, from.x, from.width, to.width, source.widthPx) * source.sampleStride(component);
    const size_t stride = target.sampleStride(component);
    for (int y = 0; y < std::min<int>(to.height, target.heightPx - to.y) >> shift; ++y) {
      const uint8_t* input = source.row(component, nearest(y, from.y, from.height, to.height, source.heightPx));
      uint8_t* output = target.row(component, (to.y >> shift) + y) + (to.x >> shift) * stride;
      for (const size_t column : columns) {
        *output = input[column];
        output += stride;
      }
    }
  }
}
