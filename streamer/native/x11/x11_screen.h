// SPDX-License-Identifier: Apache-2.0
// Captures an X server's screen, including the pointer, and receives its DAMAGE events. For one thread.
#pragma once

#include "capture/screen_converter.h"
#include "native/base/error.h"
#include "native/base/gst_ptr.h"
#include "x11_memory.h"
#include "x11_requests.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

namespace nestri {

class X11Screen {
 public:
  static Result<std::unique_ptr<X11Screen>> open(const std::string& display, int framerateFps,
                                                 const std::string& frameFormat);
  ~X11Screen();
  X11Screen(const X11Screen&) = delete;
  X11Screen& operator=(const X11Screen&) = delete;

  /// Waits until something is drawn, at most so long. False when the server is gone.
  bool wait(std::chrono::nanoseconds timeout);
  /// Whether something was drawn since the last picture. A server that cannot tell is taken to draw always.
  [[nodiscard]] bool isDrawn() const { return isDrawn_ || !reportsDamage_; }
  /// Whether a drawing was told since the last call.
  bool takeDamage() { return std::exchange(hasDamage_, false); }
  /// Has the next drawing told too: after one the server is silent until here or with the next picture.
  void listen();
  /// Whether the pointer has moved, or looks otherwise, since the last picture.
  bool isPointerChanged();
  /// Captures only this part from now on. A change counts as a drawing.
  void setViewport(const std::optional<Viewport>& viewport);
  /// Takes a picture, without a timestamp; null while the screen changes its size.
  BufferPtr take();
  /// Caps of the last picture.
  [[nodiscard]] GstCaps* caps() const { return converter_.caps(); }

 private:
  struct PointerReply;

  X11Screen(xcb_connection_t* connection, const xcb_screen_t& screen, GstVideoFormat format, int bitsPerPixel,
            int framerateFps, const std::string& frameFormat);
  void openExtensions();
  void openFramebuffer(int number);
  void readEvents();
  BufferPtr readFramebuffer();
  BufferPtr readCopy();
  BufferPtr convert(const uint8_t* pixels, size_t strideBytes);
  bool makeCopy();
  void share(X11Copy& copy);
  bool fillCopy();
  MallocPtr<PointerReply> askForPointer();
  [[nodiscard]] size_t strideBytes() const;

  xcb_connection_t* connection_;
  const xcb_window_t root_;
  const GstVideoFormat format_;
  const int bitsPerPixel_;
  int widthPx_;
  int heightPx_;
  bool reportsDamage_ = false;
  bool isDrawn_ = true;
  bool hasDamage_ = false;
  uint8_t drawingEvent_ = 0;
  uint32_t damage_ = 0;
  bool hasPointer_ = false;
  /// The server writes into memory that both have, else pictures come by the connection.
  bool isSharing_ = false;
  /// Place and looks of the pointer in the last picture.
  uint32_t pointerAt_ = 0;
  uint32_t pointerShape_ = 0;
  /// Where the server shows it, its pixels need not be copied.
  std::unique_ptr<X11Framebuffer> framebuffer_;
  std::unique_ptr<X11Copy> copy_;
  ScreenConverter converter_;
};

}  // namespace nestri
