// SPDX-License-Identifier: Apache-2.0
// Encodes the player's input as the messages of packages/protocol/src/messages/input.ts: accumulates motion, sends the
// pointer position before each press, and repeats the held keys. The caller supplies time and channels. For one thread.
#pragma once

#include "native/input/input_decoder.h"

#include <functional>
#include <map>
#include <set>
#include <string>

namespace nestri {

enum class Channel { input, motion };

/// As packages/protocol/src/messages/gamepad.ts has it.
struct GamepadState {
  uint16_t buttons = 0;
  std::array<int16_t, 4> sticks{};
  std::array<uint8_t, 2> triggers{};
  bool operator==(const GamepadState&) const = default;
};

class InputSender {
 public:
  /// False = not taken.
  using Send = std::function<bool(Channel, std::span<const uint8_t>)>;
  explicit InputSender(Send send) : send_(std::move(send)) {}

  /// A key or a button of the mouse, by its evdev code.
  void press(uint16_t code, bool isDown);
  [[nodiscard]] bool isHeld(uint16_t code) const { return held_.contains(code); }
  void locks(bool caps, bool num);
  /// In 1/120 notch; fractions are carried over.
  void wheel(double x, double y);
  void moveBy(int dx, int dy);
  /// 0..1 over the picture.
  void moveTo(double x, double y);
  void gamepad(uint8_t index, const GamepadState& state);
  void unplug(uint8_t index);
  /// Types UTF-8 text of at most kMaxTextBytes.
  void text(std::string_view text);
  void clipboard(std::string_view text);
  void voice(std::string_view packet);
  /// The window's size in pixels, for a room that follows it. Sent if it has changed, and otherwise once a second.
  void screen(int widthPx, int heightPx, int64_t nowMs);
  /// Lets go of keys and buttons.
  void releaseAll();
  /// The room knows nothing of what was sent before: the seat or the connection is new.
  void resetState();

  /// Sends what is due, and says in how many milliseconds it wants to be called again.
  int tick(int64_t nowMs);

 private:
  using Point = std::array<int64_t, 2>;
  struct Gamepad {
    GamepadState state;
    bool hasMoved = true;
    /// When it is told on the reliable channel, because motion may get lost; 0 = at once.
    int64_t repeatAtMs = 0;
  };

  bool send(Channel channel, InputType type, int small, size_t large, std::string_view body = {});
  bool sendGamepad(Channel channel, uint8_t index, const GamepadState& state);
  void flushPointer(Channel channel);
  void settle();

  Send send_;
  uint32_t seq_ = 0;
  std::set<uint16_t> held_;
  std::map<uint8_t, Gamepad> gamepads_;
  std::optional<int> locks_;
  std::array<double, 2> wheel_{};
  /// Where the pointer is while it is told by places; else the movement that waits, and the sum of what was sent.
  std::optional<Point> place_;
  Point movement_{};
  std::optional<Point> total_;
  bool hasMoved_ = false;
  /// Motion may be lost or late: the next press brings it along.
  bool isUnsettled_ = false;
  int64_t motionAtMs_ = 0;
  int64_t heldAtMs_ = 0;
  Point screen_{};
  int64_t screenAtMs_ = 0;
};

}  // namespace nestri
