// SPDX-License-Identifier: Apache-2.0
// The pixels of a VA surface or image, in NV12, I420 or 32-bit RGB, and their scaling.
#pragma once

#include "chip.h"
#include "dma_buf.h"

#include <va/va.h>

#include <algorithm>
#include <cstring>

constexpr uint32_t kRgbBytes = 4;

/// Copies share their pixels, as a derived image does with its surface.
struct Surface {
  Surface(int width, int height, uint32_t format)
      : widthPx(width), heightPx(height), fourcc(format),
        pitchBytes((width + 63) / 64 * 64 * (isRgb() ? kRgbBytes : 1)),
        firstPlaneBytes(pitchBytes * ((height + 15) / 16 * 16)),
        pixels(std::make_shared<ByteStream>((isRgb() ? 1 : 2) * firstPlaneBytes)) {}

  [[nodiscard]] bool isRgb() const { return fourcc != VA_FOURCC_NV12 && fourcc != VA_FOURCC_I420; }
  [[nodiscard]] uint32_t planes() const {
    if (isRgb())
      return 1;
    return fourcc == VA_FOURCC_I420 ? 3 : 2;
  }
  [[nodiscard]] uint32_t offsetOf(int plane) const {
    return plane < 2 ? plane * firstPlaneBytes : firstPlaneBytes + firstPlaneBytes / 2;
  }
  /// The first sample of a row. Components 0 to 2 are Y, U and V, or red, green and blue.
  [[nodiscard]] uint8_t* row(int component, int y) const {
    uint8_t* start = &(*pixels)[size_t{pitchBytes} * y];
    if (isRgb())
      return start + (fourcc == VA_FOURCC_RGBA || fourcc == VA_FOURCC_RGBX ? component : 2 - component);
    return start + (fourcc == VA_FOURCC_NV12 && component == 2 ? offsetOf(1) + 1 : offsetOf(component));
  }
  [[nodiscard]] size_t sampleStride(int component) const {
    if (isRgb())
      return kRgbBytes;
    return component == 0 || fourcc == VA_FOURCC_I420 ? 1 : 2;
  }
  /// 1 for a component with half the width and height.
  [[nodiscard]] int shiftOf(int component) const { return component == 0 || isRgb() ? 0 : 1; }
  [[nodiscard]] VARectangle whole() const {
    return {0, 0, static_cast<uint16_t>(widthPx), static_cast<uint16_t>(heightPx)};
  }

  int widthPx;
  int heightPx;
  uint32_t fourcc;
  uint32_t pitchBytes;
  uint32_t firstPlaneBytes;
  std::shared_ptr<ByteStream> pixels;
  /// Null unless the surface was imported.
  std::shared_ptr<DmaBuf> imported;
  uint32_t importOffsetBytes = 0;
  /// True from an encode until somebody waits for it, because a real chip is never done at once.
  bool isBusy = false;
};

/// Scales by nearest neighbour. Beyond the source's edge its last pixel repeats. The target outside of `to` stays
/// as it was. Both surfaces are RGB, or both are YUV.
inline void scale(const Surface& source, VARectangle from, const Surface& target, VARectangle to) {
  const VARectangle whole = target.whole();
  const auto isWhole = [&](const VARectangle& region) { return std::memcmp(&region, &whole, sizeof whole) == 0; };
  if (isWhole(from) && isWhole(to) && isWhole(source.whole()) && source.fourcc == target.fourcc &&
      source.pixels->size() == target.pixels->size() && source.pitchBytes == target.pitchBytes) {
    *target.pixels = *source.pixels;
    return;
  }
  for (int component = 0; component < 3; ++component) {
    const int shift = target.shiftOf(component);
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
