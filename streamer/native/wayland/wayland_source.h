// SPDX-License-Identifier: Apache-2.0
// The `wayland` source: captures the compositor's first output, including the pointer, whenever it is damaged. With
// `source.gpu`, frames stay on that GPU, and several canvases are used in turn so that capture never waits for the
// encoder.
#pragma once

#include "capture/frame_feed.h"
#include "capture/gpu_frames.h"
#include "capture/pace.h"
#include "wayland_canvas.h"
#include "wayland_connection.h"

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace nestri {

class WaylandSource final : public Producer {
 public:
  explicit WaylandSource(const ProducerContext& context);
  ~WaylandSource() override;

  Result<void> start() override;
  void stop() override;

 private:
  struct Listener;

  Result<void> connect();
  Result<void> openGpu();
  void run();
  void followViewport();
  [[nodiscard]] bool wantsCopy() const;
  void askForFrame();
  void copyInto();
  void onReady(int64_t drawnAtNs);
  void onFailed();
  WaylandCanvas* freeCanvas();
  std::unique_ptr<WaylandCanvas> newCanvas();
  void endFrame();
  void giveWhenDue();
  bool give(const WaylandCanvas& canvas, int64_t drawnAt);

  const ProducerContext context_;
  std::unique_ptr<WaylandConnection> connection_;
  wl_shm* shm_ = nullptr;
  wl_output* output_ = nullptr;
  wl_proxy* manager_ = nullptr;
  /// Only where pictures stay on a GPU.
  wl_proxy* dmabuf_ = nullptr;
  std::unique_ptr<GpuAllocator> gpu_;
  std::thread thread_;
  std::atomic<bool> stopping_{false};

  // Touched by the capturing thread only, once it runs.
  wl_proxy* frame_ = nullptr;
  CanvasShape shape_;
  /// The compositor has said what it wants, and a canvas is still to be found.
  bool wantsCanvas_ = false;
  /// The next frame is copied even if nothing was drawn.
  bool needsFrame_ = false;
  WaylandCanvas* filling_ = nullptr;
  /// The newest picture, which is not due yet, and when it was drawn.
  const WaylandCanvas* waiting_ = nullptr;
  int64_t drawnAt_ = 0;
  Pace pace_;
  std::vector<std::unique_ptr<WaylandCanvas>> canvases_;
  /// In which the encoder wants pictures of a GPU; none = any.
  std::optional<uint64_t> layout_;
  int sparingFrames_ = 0;
  ScreenConverter converter_;
  FrameFeed feed_;
  int failures_ = 0;
  /// Why the last canvas could not be made.
  std::string reason_;
};

}  // namespace nestri
