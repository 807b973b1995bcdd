// SPDX-License-Identifier: Apache-2.0
// The XCB connection and requests for input injection. Owned by the injector; for one thread at a time. Requests are
// dropped if the display is gone or has stopped reading.

#pragma once

#include <xcb/xcb.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "input/typist.h"
#include "native/base/error.h"

namespace nestri {

class X11Connection {
 public:
  /// Fails with ERR_INPUT where there is no such display or it lacks XTEST.
  static std::expected<std::unique_ptr<X11Connection>, Error> open(const std::string& display);
  ~X11Connection();
  X11Connection(const X11Connection&) = delete;
  X11Connection& operator=(const X11Connection&) = delete;

  bool isAlive() const;
  /// Size of the screen in pixels, as the server told last.
  int widthPx() const { return widthPx_; }
  int heightPx() const { return heightPx_; }
  /// Asks the server, because the runner or the game sets the layout. It has no keys if the server does not answer.
  KeyboardState readKeyboard();

  void fakeKey(uint8_t keycode, bool pressed);
  void fakeButton(uint8_t button, bool pressed);
  void fakeMove(bool relative, int x, int y);
  /// Sends an event to a window, after all that was asked for before.
  void notify(xcb_window_t window);
  /// Switches Caps Lock and Num Lock on or off, whatever they were. Does nothing where the server lacks XKEYBOARD.
  void setLocks(bool caps, bool num);
  /// Makes keycodes from `first` on mean these.
  void mapKeycodes(uint8_t first, std::span<const KeySymbols> keys);
  /// Sends what has been asked for and takes in what the server has told. Does not wait for answers.
  void flush();
  /// Takes in what the server has reported, such as a new screen size. Does not wait.
  void readEvents();

 private:
  X11Connection(xcb_connection_t* connection, const xcb_screen_t& screen);
  void fakeInput(uint8_t type, uint8_t detail, int x, int y);
  bool canSend();
  /// The caller frees the reply. Null after an error or a timeout.
  void* awaitReply(unsigned sequence);
  void openKeyboardExtension();

  xcb_connection_t* connection_;
  xcb_window_t root_;
  int widthPx_;
  int heightPx_;
  bool hasKeyboardExtension_ = false;
  bool hasStopped_ = false;
};

}  // namespace nestri
