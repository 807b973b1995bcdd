// SPDX-License-Identifier: Apache-2.0
// Follows what programs draw on an X server's screen, and whether their frame is complete. For one thread.
#pragma once

#include "partial_frames.h"

#include <xcb/xcb.h>

#include <cstdint>

namespace nestri {

class X11Damage {
 public:
  X11Damage(xcb_connection_t* connection, xcb_window_t root);

  /// False if the server lacks the extension.
  [[nodiscard]] bool isReported() const { return id_ != 0; }
  /// Takes each event of the connection. True if it says that something was drawn.
  bool take(const xcb_generic_event_t& event);
  /// Call it with each picture, so that the server forgets what it has reported.
  void clear();
  /// Whether the screen shows a frame of which more parts are expected.
  [[nodiscard]] bool isIncomplete() const { return frames_.isIncomplete(); }
  void abandonFrame() { frames_.abandon(); }
  /// Lets the server record where programs draw from now on.
  void beginRecord();
  /// Stores that in a region of XFIXES.
  void endRecord(uint32_t region);

 private:
  void watch(uint8_t level);

  xcb_connection_t* connection_;
  xcb_window_t root_;
  uint8_t eventType_ = 0;
  uint32_t id_ = 0;
  uint32_t recordId_ = 0;
  uint8_t level_ = 0;
  /// Rectangles that the server has reported since that time of its clock.
  int rectangles_ = 0;
  uint32_t countedSinceMs_ = 0;
  PartialFrames frames_;
};

}  // namespace nestri
