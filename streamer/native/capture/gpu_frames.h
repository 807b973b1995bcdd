// SPDX-License-Identifier: Apache-2.0
// Frames in GPU memory (DMA-BUF). The compositor renders into them and the encoder reads them, with no CPU copy.
#pragma once

#include "common/framing.h"
#include "native/base/error.h"
#include "native/base/gst_ptr.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace nestri {

/// Four letters for the order of the channels, as DRM and Wayland have them: XR24 is BGRx.
using Fourcc = uint32_t;
constexpr Fourcc kXrgb8888 = 0x34325258;

struct GpuFrame {
  Fourcc fourcc = 0;
  uint32_t widthPx = 0;
  uint32_t heightPx = 0;
  uint32_t strideBytes = 0;
  uint32_t offsetBytes = 0;
  /// How the pixels are laid out, in the driver's numbers.
  uint64_t modifier = 0;
  /// A DMABuf, the same for each use: encoders keep what they have worked out about it.
  MemoryPtr memory;

  /// The frame behind a result of wrap() and caps().
  [[nodiscard]] static GpuFrame of(GstBuffer* buffer, const GstCaps* caps);

  [[nodiscard]] int file() const;
  [[nodiscard]] FrameSize size() const { return {static_cast<int32_t>(widthPx), static_cast<int32_t>(heightPx)}; }
  /// Whether no buffer refers to it. Only its owner can make a new one.
  [[nodiscard]] bool isFree() const { return GST_MINI_OBJECT_REFCOUNT_VALUE(memory.get()) == 1; }
  /// A buffer with this picture; the caller sets its timestamp. A viewport becomes a crop meta, for GpuScaler.
  [[nodiscard]] BufferPtr wrap(const std::optional<Viewport>& viewport = std::nullopt) const;
  /// With a viewport, they have its size.
  [[nodiscard]] CapsPtr caps(int framerateFps, const std::optional<Viewport>& viewport = std::nullopt) const;
  /// Waits until the GPU has drawn what it was told to draw.
  void awaitDrawing() const;
};

class GpuAllocator {
 public:
  /// Opens a render node, e.g. `/dev/dri/renderD128`.
  static Result<std::unique_ptr<GpuAllocator>> open(const std::string& renderNode);
  ~GpuAllocator();
  GpuAllocator(const GpuAllocator&) = delete;
  GpuAllocator& operator=(const GpuAllocator&) = delete;

  /// `modifier`: the layout that the reader wants; none = as the driver likes.
  Result<GpuFrame> make(Fourcc fourcc, uint32_t widthPx, uint32_t heightPx, std::optional<uint64_t> modifier);

 private:
  struct Driver;
  explicit GpuAllocator(std::unique_ptr<Driver> driver);
  const std::unique_ptr<Driver> driver_;
};

/// Gives the OpenGL elements of a bin, if it has any, the display that all of the process share. Call it at NULL. With
/// its own display, a bin would terminate EGL for all others when it is freed.
void shareGlDisplay(GstElement* bin);

/// The layout in which the first element of a gst-launch text takes pictures of a GPU; none = any.
Result<std::optional<uint64_t>> layoutFor(const std::string& launch, Fourcc fourcc);

}  // namespace nestri
