// SPDX-License-Identifier: Apache-2.0
// Maps SDL scancodes (USB HID usages) to Linux evdev codes.
#pragma once

#include <SDL.h>
#include <linux/input-event-codes.h>

#include <algorithm>
#include <array>
#include <cstdint>

namespace nestri::view {

/// 0 = Linux has no such key.
inline uint16_t evdevOf(SDL_Scancode scancode) {
  static constexpr auto codes = [] {
    std::array<uint16_t, SDL_NUM_SCANCODES> all{};
    const auto from = [&](int first, std::initializer_list<uint16_t> run) { std::ranges::copy(run, &all[first]); };
    // clang-format off
    from(SDL_SCANCODE_A, {KEY_A, KEY_B, KEY_C, KEY_D, KEY_E, KEY_F, KEY_G, KEY_H, KEY_I, KEY_J, KEY_K, KEY_L, KEY_M,
      KEY_N, KEY_O, KEY_P, KEY_Q, KEY_R, KEY_S, KEY_T, KEY_U, KEY_V, KEY_W, KEY_X, KEY_Y, KEY_Z, KEY_1, KEY_2, KEY_3,
      KEY_4, KEY_5, KEY_6, KEY_7, KEY_8, KEY_9, KEY_0, KEY_ENTER, KEY_ESC, KEY_BACKSPACE, KEY_TAB, KEY_SPACE,
      KEY_MINUS, KEY_EQUAL, KEY_LEFTBRACE, KEY_RIGHTBRACE, KEY_BACKSLASH, KEY_BACKSLASH, KEY_SEMICOLON,
      KEY_APOSTROPHE, KEY_GRAVE, KEY_COMMA, KEY_DOT, KEY_SLASH, KEY_CAPSLOCK, KEY_F1, KEY_F2, KEY_F3, KEY_F4, KEY_F5,
      KEY_F6, KEY_F7, KEY_F8, KEY_F9, KEY_F10, KEY_F11, KEY_F12, KEY_SYSRQ, KEY_SCROLLLOCK, KEY_PAUSE, KEY_INSERT,
      KEY_HOME, KEY_PAGEUP, KEY_DELETE, KEY_END, KEY_PAGEDOWN, KEY_RIGHT, KEY_LEFT, KEY_DOWN, KEY_UP, KEY_NUMLOCK,
      KEY_KPSLASH, KEY_KPASTERISK, KEY_KPMINUS, KEY_KPPLUS, KEY_KPENTER, KEY_KP1, KEY_KP2, KEY_KP3, KEY_KP4, KEY_KP5,
      KEY_KP6, KEY_KP7, KEY_KP8, KEY_KP9, KEY_KP0, KEY_KPDOT, KEY_102ND, KEY_COMPOSE, KEY_POWER, KEY_KPEQUAL, KEY_F13,
      KEY_F14, KEY_F15, KEY_F16, KEY_F17, KEY_F18, KEY_F19, KEY_F20, KEY_F21, KEY_F22, KEY_F23, KEY_F24, KEY_OPEN,
      KEY_HELP, KEY_MENU, KEY_FRONT, KEY_STOP, KEY_AGAIN, KEY_UNDO, KEY_CUT, KEY_COPY, KEY_PASTE, KEY_FIND, KEY_MUTE,
      KEY_VOLUMEUP, KEY_VOLUMEDOWN});
    from(SDL_SCANCODE_KP_COMMA, {KEY_KPCOMMA, KEY_KPEQUAL, KEY_RO, KEY_KATAKANAHIRAGANA, KEY_YEN, KEY_HENKAN,
      KEY_MUHENKAN, KEY_KPJPCOMMA});
    from(SDL_SCANCODE_LANG1, {KEY_HANGEUL, KEY_HANJA, KEY_KATAKANA, KEY_HIRAGANA, KEY_ZENKAKUHANKAKU});
    from(SDL_SCANCODE_SYSREQ, {KEY_SYSRQ});
    from(SDL_SCANCODE_LCTRL, {KEY_LEFTCTRL, KEY_LEFTSHIFT, KEY_LEFTALT, KEY_LEFTMETA, KEY_RIGHTCTRL, KEY_RIGHTSHIFT,
      KEY_RIGHTALT, KEY_RIGHTMETA});
    from(SDL_SCANCODE_MODE, {KEY_RIGHTALT, KEY_NEXTSONG, KEY_PREVIOUSSONG, KEY_STOPCD, KEY_PLAYPAUSE, KEY_MUTE,
      KEY_MEDIA, KEY_WWW, KEY_MAIL, KEY_CALC, KEY_COMPUTER, KEY_SEARCH, KEY_HOMEPAGE, KEY_BACK, KEY_FORWARD, KEY_STOP,
      KEY_REFRESH, KEY_BOOKMARKS});
    // clang-format on
    return all;
  }();
  static_assert(codes[SDL_SCANCODE_VOLUMEDOWN] == KEY_VOLUMEDOWN);
  static_assert(codes[SDL_SCANCODE_INTERNATIONAL6] == KEY_KPJPCOMMA);
  static_assert(codes[SDL_SCANCODE_AC_BOOKMARKS] == KEY_BOOKMARKS);
  return codes[scancode];
}

/// What is written on a key; on keyboards of other scripts, the Latin letter beside it.
inline SDL_Keycode letterOf(const SDL_Keysym& key) {
  const bool isLetter = key.scancode >= SDL_SCANCODE_A && key.scancode <= SDL_SCANCODE_Z;
  return key.sym > 0x7F && isLetter ? 'a' + key.scancode - SDL_SCANCODE_A : key.sym;
}

}  // namespace nestri::view
