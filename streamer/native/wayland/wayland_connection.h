// SPDX-License-Identifier: Apache-2.0
// A connection to a Wayland compositor, with its globals. For one thread at a time.
#pragma once

#include "native/base/error.h"

#include <wayland-client.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace nestri {

class WaylandConnection {
 public:
  /// Connects to `display`: the name of a socket in XDG_RUNTIME_DIR, or its whole path.
  static Result<std::unique_ptr<WaylandConnection>> open(const std::string& display);
  ~WaylandConnection();
  WaylandConnection(const WaylandConnection&) = delete;
  WaylandConnection& operator=(const WaylandConnection&) = delete;

  /// The first global of that interface, of at most `version`; null where the compositor has none.
  wl_proxy* bind(const wl_interface& interface, uint32_t version);

  /// Sends what is waiting and calls listeners for what comes within `patience`, or until `wakeUp` can be read. False =
  /// the compositor is gone.
  bool dispatch(std::chrono::nanoseconds timeout, int wakeUp = -1);
  /// Sends what is waiting; a compositor that does not read is waited for a second. False = it is gone.
  bool flush();
  [[nodiscard]] wl_display* display() const { return display_; }
  [[nodiscard]] bool isAlive() const { return wl_display_get_error(display_) == 0; }

 private:
  struct Global {
    uint32_t name;
    std::string interface;
    uint32_t version;
  };
  explicit WaylandConnection(wl_display* display) : display_(display) {}

  wl_display* const display_;
  wl_registry* registry_ = nullptr;
  std::vector<Global> globals_;
};

}  // namespace nestri
