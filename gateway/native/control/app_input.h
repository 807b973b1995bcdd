// SPDX-License-Identifier: Apache-2.0
// Translates an app's input into the room's messages, and the room's rumble into the app's. Pure.
#pragma once

#include "control_cipher.h"
#include "key_codes.h"
#include "native/input/input_sender.h"

#include <utility>

namespace nestri::gateway {

/// InputRights of src/media/media.ts.
struct InputRights {
  std::string viewer;
  bool isSeated = false;
  bool hasKeys = false;
  bool reportsScreen = false;
};

class AppInput {
 public:
  AppInput(InputSender::Send toRoom, std::function<void(const Message&)> toApp)
      : sender_(std::move(toRoom)), toApp_(std::move(toApp)) {}

  /// Releases whatever the new rights do not cover.
  void setRights(InputRights rights) {
    rights_ = std::move(rights);
    sender_.resetState();
    if (!rights_.hasKeys)
      sender_.releaseAll();
    if (!rights_.isSeated)
      keepGamepads(0);
  }

  void setScreen(int widthPx, int heightPx) { screen_ = {widthPx, heightPx}; }
  void onNewConnection() { sender_.resetState(); }

  /// Takes the body of an input message. Unknown and short ones are ignored.
  void take(Bytes body) {
    if (body.size() <= 8)
      return;
    const uint32_t kind = loadLe32(&body[4]);
    if (kind == gamepad && rights_.isSeated)
      onGamepad(body.subspan(8));
    else if (rights_.hasKeys)
      onKeyboardOrMouse(kind, body.subspan(8));
  }

  /// Whether a message of the room's echo channel is rumble (packages/protocol/src/messages/gamepad.ts).
  static bool isRumble(Bytes message) { return message.size() > kRumbleBytes && message[0] == 1; }

  void takeRumble(Bytes message, int64_t nowMs) {
    if (!isRumble(message) || message[1] >= kGamepads || !gamepads_[message[1]].isPlugged ||
        !std::ranges::equal(message.subspan(kRumbleBytes), rights_.viewer))
      return;
    gamepads_[message[1]].rumbleEndsMs = nowMs + loadLe32(&message[6]);
    setMotors(message[1], loadLe32(&message[2]));
  }

  /// Sends what is due. Returns the milliseconds until the next call.
  int64_t tick(int64_t nowMs) {
    if (rights_.reportsScreen && screen_[0] > 0)
      sender_.screen(screen_[0], screen_[1], nowMs);
    int64_t waitMs = sender_.tick(nowMs);
    // An app rumbles until it is told to stop.
    for (uint8_t index = 0; index < kGamepads; ++index) {
      if (const int64_t leftMs = gamepads_[index].rumbleEndsMs - nowMs; leftMs > 0)
        waitMs = std::min(waitMs, leftMs);
      else if (gamepads_[index].isRumbling)
        setMotors(index, 0);
    }
    return waitMs;
  }

 private:
  enum Kind : uint32_t {
    keyDown = 3,
    keyUp = 4,
    absolute = 5,
    relative = 7,
    buttonDown = 8,
    buttonUp = 9,
    wheelUp = 0x0a,
    gamepad = 0x0c,
    text = 0x17,
    wheelRight = 0x55000001,
  };
  static constexpr uint8_t kGamepads = 4;
  static constexpr size_t kRumbleBytes = 10;
  static constexpr uint16_t kMouseButtons[] = {0, BTN_LEFT, BTN_MIDDLE, BTN_RIGHT, BTN_SIDE, BTN_EXTRA};
  /// The left and right key for each bit of a key event's modifiers.
  static constexpr uint16_t kModifiers[][2] = {
      {KEY_LEFTSHIFT, KEY_RIGHTSHIFT}, {KEY_LEFTCTRL, KEY_RIGHTCTRL}, {KEY_LEFTALT, KEY_RIGHTALT}};
  /// The app's bit for each of GAMEPAD_BUTTONS.
  static constexpr int kButtonBits[] = {12, 13, 14, 15, 8, 9, 5, 4, 10, 6, 7, 0, 1, 2, 3};

  struct Gamepad {
    bool isPlugged = false;
    bool isRumbling = false;
    int64_t rumbleEndsMs = 0;
  };

  void onKeyboardOrMouse(uint32_t kind, Bytes fields) {
    const size_t size = fields.size();
    const auto number = [&](size_t index) { return static_cast<int16_t>(loadBe16(&fields[2 * index])); };
    if ((kind == keyDown || kind == keyUp) && size >= 3)
      onKey(kEvdevOfVirtualKey[fields[1]], kind == keyDown, size > 3 ? fields[3] : 0);
    else if ((kind == buttonDown || kind == buttonUp) && fields[0] < std::size(kMouseButtons))
      sender_.press(kMouseButtons[fields[0]], kind == buttonDown);
    else if (kind == relative && size >= 4)
      sender_.moveBy(number(0), number(1));
    else if (kind == absolute && size >= 10 && number(3) > 0 && number(4) > 0)
      sender_.moveTo(1.0 * number(0) / number(3), 1.0 * number(1) / number(4));
    else if (kind == wheelUp && size >= 2)
      sender_.wheel(0, -number(0));
    else if (kind == wheelRight && size >= 2)
      sender_.wheel(number(0), 0);
    else if (kind == text && size <= kMaxTextBytes)
      sender_.text({reinterpret_cast<const char*>(fields.data()), size});
  }

  /// Android's on-screen keyboards only name their modifiers, and never press them.
  void onKey(uint16_t code, bool isDown, unsigned modifiers) {
    unsigned missing = isDown && code != 0 ? modifiers : 0;
    for (size_t bit = 0; bit < std::size(kModifiers); ++bit) {
      for (const uint16_t key : kModifiers[bit]) {
        if (key == code)
          missing = 0;
        else if (sender_.isHeld(key))
          missing &= ~(1U << bit);
      }
    }
    pressModifiers(missing, true);
    sender_.press(code, isDown);
    pressModifiers(missing, false);
  }

  void pressModifiers(unsigned modifiers, bool isDown) {
    for (size_t bit = 0; bit < std::size(kModifiers); ++bit) {
      if ((modifiers >> bit & 1) != 0)
        sender_.press(kModifiers[bit][0], isDown);
    }
  }

  void onGamepad(Bytes fields) {
    if (fields.size() < 20)
      return;
    const uint16_t index = loadLe16(&fields[2]), present = loadLe16(&fields[4]), buttons = loadLe16(&fields[8]);
    keepGamepads(present);
    if (index >= kGamepads || (present >> index & 1) == 0)
      return;
    GamepadState state{.triggers = {fields[10], fields[11]}};
    for (size_t i = 0; i < std::size(kButtonBits); ++i)
      state.buttons |= (buttons >> kButtonBits[i] & 1) << i;
    for (size_t i = 0; i < state.sticks.size(); ++i) {
      const int value = static_cast<int16_t>(loadLe16(&fields[12 + 2 * i]));
      // The app's sticks count upwards.
      state.sticks[i] = static_cast<int16_t>(i % 2 == 0 ? value : std::min(-value, INT16_MAX));
    }
    gamepads_[index].isPlugged = true;
    sender_.gamepad(index, state);
  }

  void keepGamepads(uint16_t mask) {
    for (uint8_t index = 0; index < kGamepads; ++index) {
      if ((mask >> index & 1) != 0 || !std::exchange(gamepads_[index].isPlugged, false))
        continue;
      sender_.unplug(index);
      if (gamepads_[index].isRumbling)
        setMotors(index, 0);
    }
  }

  void setMotors(uint8_t index, uint32_t strongAndWeak) {
    gamepads_[index].isRumbling = strongAndWeak != 0;
    Message message{MessageType::rumble, Data(10)};
    storeLe16(&message.body[4], index);
    storeLe32(&message.body[6], strongAndWeak);
    toApp_(message);
  }

  InputSender sender_;
  std::function<void(const Message&)> toApp_;
  InputRights rights_;
  std::array<int, 2> screen_{};
  std::array<Gamepad, kGamepads> gamepads_{};
};

}  // namespace nestri::gateway
