// SPDX-License-Identifier: Apache-2.0
// What the library needs to know of the player's input: the keys of its list, and whether anybody is there.
#pragma once

#include <SDL.h>

#include <cstdlib>

namespace nestri::view {

/// The name that view/src/library has for a press; nullptr for anything else.
inline const char* menuKeyOf(const SDL_Event& event) {
  constexpr struct {
    const char* name;
    SDL_Keycode key;
    SDL_GameControllerButton button;
  } keys[] = {
      {"up", SDLK_UP, SDL_CONTROLLER_BUTTON_DPAD_UP},       {"down", SDLK_DOWN, SDL_CONTROLLER_BUTTON_DPAD_DOWN},
      {"left", SDLK_LEFT, SDL_CONTROLLER_BUTTON_DPAD_LEFT}, {"right", SDLK_RIGHT, SDL_CONTROLLER_BUTTON_DPAD_RIGHT},
      {"ok", SDLK_RETURN, SDL_CONTROLLER_BUTTON_A},         {"back", SDLK_ESCAPE, SDL_CONTROLLER_BUTTON_B}};
  for (const auto& [name, key, button] : keys) {
    if ((event.type == SDL_KEYDOWN && event.key.keysym.sym == key) ||
        (event.type == SDL_CONTROLLERBUTTONDOWN && event.cbutton.button == button))
      return name;
  }
  return nullptr;
}

/// False for the repeats of a held key and for a stick's drift.
inline bool isByHand(const SDL_Event& event) {
  if (event.type == SDL_CONTROLLERAXISMOTION)
    return std::abs(event.caxis.value) > SDL_JOYSTICK_AXIS_MAX / 4;
  return event.type == SDL_KEYUP || event.type == SDL_MOUSEMOTION || event.type == SDL_MOUSEBUTTONDOWN ||
         event.type == SDL_FINGERDOWN || event.type == SDL_CONTROLLERBUTTONDOWN;
}

}  // namespace nestri::view
