// SPDX-License-Identifier: Apache-2.0
// Decides when a game's direct frames take the place of an X server's screen (ADR 71). That begins when one of them
// equals the screen, and ends when anybody draws there. For one thread.
#pragma once

#include "capture/direct/direct_link.h"
#include "x11_screen.h"

#include <cstdint>
#include <memory>

namespace nestri {

class X11Direct {
 public:
  X11Direct(X11Screen& screen, DirectPort port);
  /// Leaves the game's last frame on the screen.
  ~X11Direct();
  X11Direct(const X11Direct&) = delete;
  X11Direct& operator=(const X11Direct&) = delete;

  /// Serves the games. Call it after each wait. A new direct frame counts as a drawing on the screen.
  void update(int64_t nowNs);
  /// Whether frames must be taken from here, because the screen no longer shows them.
  [[nodiscard]] bool isActive() const { return isActive_; }
  /// Only while it is active.
  DirectFrame newest() { return link_->newest(); }
  /// The socket that should end a wait, or -1. With `wantsFrames`, each frame ends it.
  [[nodiscard]] int socket(bool wantsFrames) const;

 private:
  void offer(int64_t nowNs);
  void check(int64_t nowNs);
  void end(int64_t nowNs, bool isByGame = false);
  void leave();

  X11Screen& screen_;
  DirectPort port_;
  std::unique_ptr<DirectLink> link_;
  /// The part of the screen that the link's frames show.
  Viewport area_;
  bool isActive_ = false;
  int64_t activeSinceNs_ = 0;
  /// When the link ends if the game stays silent. Without a link, when the next one may begin.
  int64_t dueNs_ = 0;
  int64_t pauseNs_;
};

}  // namespace nestri
