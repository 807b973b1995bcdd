// SPDX-License-Identifier: Apache-2.0
// The interface that delivers decoded input to a desktop. Implementations are not thread-safe; InputHub calls them
// under its lock. Calls must not fail or block for long: if the desktop is gone, input is dropped.

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace nestri {

class InputInjector {
 public:
  /// Units of a wheel in one notch.
  static constexpr int kNotch = 120;
  /// How long after a try a desktop that is gone is tried again.
  static constexpr std::chrono::seconds kReconnect{1};

  virtual ~InputInjector() = default;
  /// A keyboard key by its Linux evdev code (KEY_*).
  virtual void key(uint16_t evdevCode, bool pressed) = 0;
  /// A mouse button by its Linux evdev code (BTN_LEFT..BTN_TASK).
  virtual void button(uint16_t evdevCode, bool pressed) = 0;
  /// Wheel in 1/120 of a notch; positive y scrolls down, positive x to the right.
  virtual void wheel(int x, int y) = 0;
  /// Pointer motion in pixels.
  virtual void relative(int dx, int dy) = 0;
  /// Pointer position, 0..65535 over the screen's width and height.
  virtual void absolute(uint16_t x, uint16_t y) = 0;
  /// Caps Lock and Num Lock are on or off from now on; no key is pressed for it.
  virtual void locks(bool caps, bool num) = 0;
  /// The keyboard has this XKB layout from now on; an unknown one is ignored. The caller sets an X server's beforehand.
  virtual void layout(const std::string& /*name*/) {}
  /// Types well-formed UTF-8.
  virtual void text(std::string_view utf8) = 0;
  /// Everything before takes effect now. Called once per message.
  virtual void flush() = 0;
};

/// An injector that does nothing.
std::unique_ptr<InputInjector> nullInjector();

}  // namespace nestri
