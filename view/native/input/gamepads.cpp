// SPDX-License-Identifier: Apache-2.0
#include "gamepads.h"

#include "native/base/bytes.h"

#include <algorithm>

namespace nestri::view {
namespace {

/// In the order of GAMEPAD_BUTTONS.
constexpr SDL_GameControllerButton kGamepadButtons[] = {SDL_CONTROLLER_BUTTON_A,
                                                        SDL_CONTROLLER_BUTTON_B,
                                                        SDL_CONTROLLER_BUTTON_X,
                                                        SDL_CONTROLLER_BUTTON_Y,
                                                        SDL_CONTROLLER_BUTTON_LEFTSHOULDER,
                                                        SDL_CONTROLLER_BUTTON_RIGHTSHOULDER,
                                                        SDL_CONTROLLER_BUTTON_BACK,
                                                        SDL_CONTROLLER_BUTTON_START,
                                                        SDL_CONTROLLER_BUTTON_GUIDE,
                                                        SDL_CONTROLLER_BUTTON_LEFTSTICK,
                                                        SDL_CONTROLLER_BUTTON_RIGHTSTICK,
                                                        SDL_CONTROLLER_BUTTON_DPAD_UP,
                                                        SDL_CONTROLLER_BUTTON_DPAD_DOWN,
                                                        SDL_CONTROLLER_BUTTON_DPAD_LEFT,
                                                        SDL_CONTROLLER_BUTTON_DPAD_RIGHT};
/// Both shoulders, Back and Start: at a television there is no keyboard.
constexpr uint16_t kLeaveButtons = 0xF0;
constexpr size_t kRumbleBytes = 10;

}  // namespace

Gamepads::Gamepad* Gamepads::find(SDL_JoystickID id) {
  const auto found = std::ranges::find(gamepads_, id, &Gamepad::id);
  return found == gamepads_.end() ? nullptr : &*found;
}

void Gamepads::handle(const SDL_Event& event) {
  if (event.type == SDL_CONTROLLERDEVICEADDED)
    return plugIn(event.cdevice.which);
  if (event.type == SDL_JOYDEVICEADDED && !SDL_IsGameController(event.jdevice.which)) {
    const char* name = SDL_JoystickNameForIndex(event.jdevice.which);
    return events_("gamepad-unknown", name != nullptr ? name : "");
  }
  const bool isGamepadEvent = event.type >= SDL_CONTROLLERAXISMOTION && event.type <= SDL_CONTROLLERDEVICEREMOVED;
  Gamepad* gamepad = isGamepadEvent ? find(event.cdevice.which) : nullptr;
  if (gamepad == nullptr)
    return;
  if (event.type == SDL_CONTROLLERDEVICEREMOVED) {
    SDL_GameControllerClose(gamepad->device);
    *gamepad = {};
    return sender_.unplug(indexOf(*gamepad));
  }
  if (event.type != SDL_CONTROLLERAXISMOTION)
    onButton(*gamepad, event.cbutton);
  else if (event.caxis.axis < SDL_CONTROLLER_AXIS_TRIGGERLEFT)
    gamepad->state.sticks[event.caxis.axis] = event.caxis.value;
  else
    gamepad->state.triggers[event.caxis.axis == SDL_CONTROLLER_AXIS_TRIGGERRIGHT] =
        static_cast<uint8_t>(std::max(0, event.caxis.value >> 7));
  sender_.gamepad(indexOf(*gamepad), gamepad->state);
}

void Gamepads::plugIn(int device) {
  const SDL_JoystickID id = SDL_JoystickGetDeviceInstanceID(device);
  Gamepad* free = find(-1);
  if (free == nullptr || find(id) != nullptr)
    return;
  if (SDL_GameController* opened = SDL_GameControllerOpen(device)) {
    *free = {opened, id, {}};
    sender_.gamepad(indexOf(*free), {});
    const char* name = SDL_GameControllerName(opened);
    events_("gamepad", name != nullptr ? name : "");
  }
}

void Gamepads::onButton(Gamepad& gamepad, const SDL_ControllerButtonEvent& event) {
  const auto* found = std::ranges::find(kGamepadButtons, static_cast<SDL_GameControllerButton>(event.button));
  if (found == std::end(kGamepadButtons))
    return;
  const int bit = 1 << (found - kGamepadButtons);
  const bool isDown = event.state == SDL_PRESSED;
  gamepad.state.buttons = static_cast<uint16_t>(isDown ? gamepad.state.buttons | bit : gamepad.state.buttons & ~bit);
  if (gamepad.state.buttons == kLeaveButtons)
    events_("shortcut", "leave");
  else if (isDown && *found == SDL_CONTROLLER_BUTTON_START)
    events_("shortcut", "join");
}

void Gamepads::rumble(std::span<const uint8_t> message, std::string_view viewer) {
  if (message.size() <= kRumbleBytes || message[1] >= gamepads_.size() ||
      !std::ranges::equal(message.subspan(kRumbleBytes), viewer))
    return;
  const uint32_t motors = loadLe32(&message[2]);
  if (SDL_GameController* device = gamepads_[message[1]].device)
    SDL_GameControllerRumble(device, motors & 0xFFFF, motors >> 16, loadLe32(&message[6]));
}

}  // namespace nestri::view
