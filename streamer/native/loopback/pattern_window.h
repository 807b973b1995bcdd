// SPDX-License-Identifier: Apache-2.0
// A window that covers a compositor's output, by wlr-layer-shell. For one thread. Its calls wait for the compositor
// without a deadline, so its process needs a parent that has one.
#pragma once

#include "wayland/wayland_canvas.h"
#include "wayland/wayland_connection.h"

namespace nestri {

class PatternWindow {
 public:
  /// Fails if the output is not of that size.
  static Result<std::unique_ptr<PatternWindow>> open(const std::string& display, FrameSize size);
  ~PatternWindow();
  PatternWindow(const PatternWindow&) = delete;
  PatternWindow& operator=(const PatternWindow&) = delete;

  /// Whatever the compositor draws after this call has these pixels, which are BGRx of the window's size.
  Result<void> show(const std::vector<uint32_t>& pixels);
  /// Makes the compositor draw them again.
  void redraw();

 private:
  explicit PatternWindow(std::unique_ptr<WaylandConnection> connection) : connection_(std::move(connection)) {}
  Result<void> create();
  Result<void> roundtrip();

  const std::unique_ptr<WaylandConnection> connection_;
  wl_proxy* shm_ = nullptr;
  wl_proxy* compositor_ = nullptr;
  wl_proxy* shell_ = nullptr;
  wl_surface* surface_ = nullptr;
  wl_proxy* layer_ = nullptr;
  FrameSize size_;
  std::unique_ptr<WaylandCanvas> canvas_;
};

}  // namespace nestri
