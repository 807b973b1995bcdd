// SPDX-License-Identifier: Apache-2.0
// A buffer into which the compositor copies a frame: shared memory, which is read at once, or GPU memory, which
// pipelines read. A GPU canvas is reused once no pipeline buffer refers to it. For one thread; pipelines may release
// buffers on theirs.
#pragma once

#include "capture/gpu_frames.h"
#include "capture/screen_converter.h"
#include "native/base/gst_ptr.h"

#include <wayland-client.h>

#include <cstdint>
#include <memory>
#include <optional>

namespace nestri {

/// What the compositor wants it to be.
struct CanvasShape {
  /// One of wl_shm's formats, or a Fourcc on a GPU.
  uint32_t format = 0;
  uint32_t widthPx = 0;
  uint32_t heightPx = 0;
  /// Of memory of the machine; a GPU's driver decides by itself.
  uint32_t strideBytes = 0;
  bool operator==(const CanvasShape&) const = default;
};

class WaylandCanvas {
 public:
  /// Null where there is no memory.
  static std::unique_ptr<WaylandCanvas> inMemory(wl_shm* shm, const CanvasShape& shape);
  /// On a GPU; `dmabuf` is the compositor's zwp_linux_dmabuf_v1, and takes the picture or refuses it later.
  static std::unique_ptr<WaylandCanvas> onGpu(wl_proxy* dmabuf, const CanvasShape& shape, GpuFrame frame);
  ~WaylandCanvas();
  WaylandCanvas(const WaylandCanvas&) = delete;
  WaylandCanvas& operator=(const WaylandCanvas&) = delete;

  [[nodiscard]] const CanvasShape& shape() const { return shape_; }
  /// Null until the compositor has taken it.
  [[nodiscard]] wl_buffer* buffer() const { return buffer_; }
  [[nodiscard]] bool isRefused() const { return refused_; }
  [[nodiscard]] bool isFree() const;

  /// The picture on a GPU; null in memory of the machine.
  [[nodiscard]] const GpuFrame* onGpu() const { return onGpu_ ? &*onGpu_ : nullptr; }
  /// The picture in memory of the machine. GStreamer may have no name for its pixels.
  [[nodiscard]] ScreenPixels pixels() const;

 private:
  struct Listener;
  explicit WaylandCanvas(const CanvasShape& shape) : shape_(shape) {}

  const CanvasShape shape_;
  uint8_t* pixels_ = nullptr;
  std::optional<GpuFrame> onGpu_;
  wl_proxy* request_ = nullptr;
  wl_buffer* buffer_ = nullptr;
  bool refused_ = false;
};

}  // namespace nestri
