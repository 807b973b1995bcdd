// SPDX-License-Identifier: Apache-2.0
// The player's gamepads, as SDL finds and maps them. The window's thread.
#pragma once

#include "native/input/input_sender.h"
#include "native/receive/events.h"

#include <SDL.h>

namespace nestri::view {

class Gamepads {
 public:
  Gamepads(InputSender& sender, Events events) : sender_(sender), events_(std::move(events)) {}

  void handle(const SDL_Event& event);
  /// A message of packages/protocol/src/messages/gamepad.ts, which all players get.
  void rumble(std::span<const uint8_t> message, std::string_view viewer);

 private:
  struct Gamepad {
    SDL_GameController* device = nullptr;
    SDL_JoystickID id = -1;
    GamepadState state;
  };

  Gamepad* find(SDL_JoystickID id);
  void plugIn(int device);
  void onButton(Gamepad& gamepad, const SDL_ControllerButtonEvent& event);
  [[nodiscard]] uint8_t indexOf(const Gamepad& gamepad) const {
    return static_cast<uint8_t>(&gamepad - gamepads_.data());
  }

  InputSender& sender_;
  const Events events_;
  std::array<Gamepad, gamepads::kMaxGamepads> gamepads_;
};

}  // namespace nestri::view
