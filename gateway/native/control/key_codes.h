// SPDX-License-Identifier: Apache-2.0
// Windows virtual-key codes, by position on a US keyboard, to evdev codes.
#pragma once

#include <linux/input-event-codes.h>

#include <array>
#include <cstdint>
#include <initializer_list>

namespace nestri::gateway {

/// 0 = the key has no code.
inline constexpr std::array<uint8_t, 256> kEvdevOfVirtualKey = [] {
  std::array<uint8_t, 256> table{};
  const auto from = [&](uint8_t virtualKey, std::initializer_list<uint8_t> codes) {
    for (const uint8_t code : codes)
      table[virtualKey++] = code;
  };
  from(0x08, {KEY_BACKSPACE, KEY_TAB, 0, 0, KEY_KP5, KEY_ENTER});
  from(0x10, {KEY_LEFTSHIFT, KEY_LEFTCTRL, KEY_LEFTALT, KEY_PAUSE, KEY_CAPSLOCK, KEY_KATAKANAHIRAGANA});
  from(0x19, {KEY_HANJA, 0, KEY_ESC, KEY_HENKAN, KEY_MUHENKAN});
  from(0x20, {KEY_SPACE, KEY_PAGEUP, KEY_PAGEDOWN, KEY_END, KEY_HOME, KEY_LEFT, KEY_UP, KEY_RIGHT, KEY_DOWN});
  from(0x2C, {KEY_SYSRQ, KEY_INSERT, KEY_DELETE, KEY_HELP});
  from('0', {KEY_0, KEY_1, KEY_2, KEY_3, KEY_4, KEY_5, KEY_6, KEY_7, KEY_8, KEY_9});
  from('A', {KEY_A, KEY_B, KEY_C, KEY_D, KEY_E, KEY_F, KEY_G, KEY_H, KEY_I, KEY_J, KEY_K, KEY_L, KEY_M});
  from('N', {KEY_N, KEY_O, KEY_P, KEY_Q, KEY_R, KEY_S, KEY_T, KEY_U, KEY_V, KEY_W, KEY_X, KEY_Y, KEY_Z});
  from(0x5B, {KEY_LEFTMETA, KEY_RIGHTMETA, KEY_COMPOSE});
  from(0x60, {KEY_KP0, KEY_KP1, KEY_KP2, KEY_KP3, KEY_KP4, KEY_KP5, KEY_KP6, KEY_KP7, KEY_KP8, KEY_KP9});
  from(0x6A, {KEY_KPASTERISK, KEY_KPPLUS, KEY_KPCOMMA, KEY_KPMINUS, KEY_KPDOT, KEY_KPSLASH});
  from(0x70,
       {KEY_F1, KEY_F2, KEY_F3, KEY_F4, KEY_F5, KEY_F6, KEY_F7, KEY_F8, KEY_F9, KEY_F10, KEY_F11, KEY_F12, KEY_F13});
  from(0x7D, {KEY_F14, KEY_F15, KEY_F16, KEY_F17, KEY_F18, KEY_F19, KEY_F20, KEY_F21, KEY_F22, KEY_F23, KEY_F24});
  from(0x90, {KEY_NUMLOCK, KEY_SCROLLLOCK});
  from(0xA0, {KEY_LEFTSHIFT, KEY_RIGHTSHIFT, KEY_LEFTCTRL, KEY_RIGHTCTRL, KEY_LEFTALT, KEY_RIGHTALT});
  from(0xA6, {KEY_BACK, KEY_FORWARD, KEY_REFRESH, KEY_STOP, KEY_SEARCH, KEY_BOOKMARKS, KEY_HOMEPAGE});
  from(0xAD, {KEY_MUTE, KEY_VOLUMEDOWN, KEY_VOLUMEUP, KEY_NEXTSONG, KEY_PREVIOUSSONG, KEY_STOPCD, KEY_PLAYPAUSE});
  from(0xBA, {KEY_SEMICOLON, KEY_EQUAL, KEY_COMMA, KEY_MINUS, KEY_DOT, KEY_SLASH, KEY_GRAVE, KEY_RO});
  from(0xDB, {KEY_LEFTBRACE, KEY_BACKSLASH, KEY_RIGHTBRACE, KEY_APOSTROPHE});
  from(0xE2, {KEY_102ND});
  return table;
}();

}  // namespace nestri::gateway
