// SPDX-License-Identifier: Apache-2.0
// Captures an X server's screen, including the pointer, and receives its DAMAGE events. For one thread.
#pragma once

#include "capture/screen_converter.h"
#include "native/base/error.h"
#include "native/base/gst_ptr.h"
#include "pointer_sender.h"
#include "x11_damage.h"
#include "x11_memory.h"
#include "x11_requests.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace nestri {

class X11Screen {
 public:
  /// `pointerSender` must outlive the screen.
  static Result<std::unique_ptr<X11Screen>> open(const std::string& display, int framerateFps,
                                                 const std::string& frameFormat, PointerSender& pointerSender);
  ~X11Screen();
  X11Screen(const X11Screen&) = delete;
  X11Screen& operator=(const X11Screen&) = delete;

  /// Waits so long, or until `otherSocket` is readable, or with `isListening` until something is drawn. False when the
  /// server is gone.
  bool wait(std::chrono::nanoseconds timeout, bool isListening = true, int otherSocket = -1);
  /// Whether something was drawn since the last picture. A server that cannot tell is taken to draw always.
  [[nodiscard]] bool isDrawn() const { return isDrawn_ || !damage_.isReported(); }
  /// Whether a frame was completed since the last call.
  bool takeDamage() { return std::exchange(hasDamage_, false); }
  /// Whether the screen shows a frame of which more parts are expected.
  [[nodiscard]] bool isIncomplete() const { return damage_.isIncomplete(); }
  /// Whether the pointer has moved, or looks otherwise, since the last picture, or has yet to be sent.
  bool isPointerChanged();
  /// Captures only this part from now on. A change counts as a drawing.
  void setViewport(const std::optional<Viewport>& viewport);
  /// Takes a picture, without a timestamp; null while the screen changes its size, or with `mustBeWhole` if a frame
  /// turns out to be incomplete.
  BufferPtr take(bool mustBeWhole);
  /// Caps of the last picture.
  [[nodiscard]] GstCaps* caps() const { return converter_.caps(); }

  /// Whether the server can serve the methods below, which are for direct frames (x11_direct.h).
  [[nodiscard]] bool takesDirectFrames() const;
  /// The part of the screen that is captured.
  [[nodiscard]] Viewport area() const { return converter_.areaIn({widthPx_, heightPx_}); }
  /// Compares the frame with that area. After `same`, `repaint()` must follow before the next call.
  Likeness match(const DirectFrame& frame, const Viewport& area);
  [[nodiscard]] bool isDrawnSinceMatch() const { return isDrawnSinceMatch_; }
  void countDirectFrame() { isDrawn_ = hasDamage_ = true; }
  /// Takes a picture of the frame, with the pointer on it.
  BufferPtr take(const DirectFrame& frame);
  /// Paints the frame where nothing was drawn since the match.
  void repaint(const DirectFrame& frame, const Viewport& area);
  [[nodiscard]] X11Grab grab() const { return X11Grab(connection_); }

 private:
  struct PointerReply;

  X11Screen(xcb_connection_t* connection, const xcb_screen_t& screen, GstVideoFormat format, int bitsPerPixel,
            int framerateFps, const std::string& frameFormat, PointerSender& pointerSender);
  void openExtensions();
  void openFramebuffer(int number);
  void readEvents();
  std::optional<ScreenPixels> readPixels();
  std::optional<ScreenOverlay> drawPointer(const PointerReply* pointer);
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
  X11Damage damage_;
  bool isDrawn_ = true;
  bool hasDamage_ = false;
  bool isDrawnSinceMatch_ = false;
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
  PointerSender& pointerSender_;
};

}  // namespace nestri
