// SPDX-License-Identifier: Apache-2.0
// Click-to-focus, for desktops whose window manager ignores clicks. Window managers that implement it themselves grab
// every click, and the X server loses fast clicks during the grab.
#pragma once

#include "common/awaited_socket.h"

#include <xcb/xcb.h>

#include <atomic>
#include <string>
#include <thread>

namespace nestri {

class X11Focus {
 public:
  /// `display` as for openX11Injector.
  explicit X11Focus(std::string display);
  ~X11Focus();
  X11Focus(const X11Focus&) = delete;
  X11Focus& operator=(const X11Focus&) = delete;

  /// Whoever presses a button sends an event here over the connection that it was pressed on: so the server has moved
  /// the pointer by the time that we look where it is. 0 = there is no display yet.
  [[nodiscard]] xcb_window_t window() const { return window_; }

 private:
  void run();
  void activateUnderPointer();
  /// The child of the root that a window is in.
  [[nodiscard]] xcb_window_t topOf(xcb_window_t window) const;

  const std::string display_;
  std::atomic<bool> stopping_ = false;
  std::atomic<xcb_window_t> window_ = 0;
  AwaitedSocket socket_;
  // Touched by its thread only.
  xcb_connection_t* connection_ = nullptr;
  xcb_window_t root_ = 0;
  std::thread thread_;
};

}  // namespace nestri
