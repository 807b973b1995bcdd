// SPDX-License-Identifier: Apache-2.0
// Turns text into key presses, for both desktops. A character that the layout has on a key, alone or with Shift, gets
// that key, which also suits games that read only key positions. Other characters are bound to spare keys.
#pragma once

#include "input_injector.h"

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <vector>

namespace nestri {

/// The keysyms of a key, alone and with Shift. 0 is none.
using KeySymbols = std::array<uint32_t, 2>;

/// The evdev code of the first spare key: Stop, Again, Undo and so on, which no game needs. Wine has about 29 virtual
/// keys for keys that it does not know, and hands them out from the lowest code on. It drops later keys' characters.
inline constexpr uint16_t kFirstSpareKey = 128;
inline constexpr size_t kSpareKeys = 16;
/// The keys for letters, digits and punctuation end with KEY_102ND.
inline constexpr uint16_t kLastLayoutKey = 86;

/// A desktop's keyboard just before a text.
struct KeyboardState {
  /// By evdev code, up to kLastLayoutKey. Empty if the layout is unknown.
  std::vector<KeySymbols> keys;
  bool capsLock = false;
  bool numLock = false;
};

/// Not thread-safe.
class Typist {
 public:
  /// Gives the keys from kFirstSpareKey on these meanings.
  using Bind = std::function<void(std::span<const KeySymbols>)>;

  /// `keyboard` must report each of its keys to `noteKey`.
  Typist(InputInjector& keyboard, Bind bind) : keyboard_(keyboard), bind_(std::move(bind)) {}

  void noteKey(uint16_t evdevCode, bool pressed);
  /// Call it when the desktop's keymap has been replaced.
  void forgetSpareKeys() { bound_.clear(); }
  /// Types well-formed UTF-8, whatever Shift, AltGr and Caps Lock are, and leaves those as they were. If the spare keys
  /// run out, it blocks while programs read them.
  void type(std::string_view utf8, const KeyboardState& state);

 private:
  struct Keystroke {
    uint16_t evdevCode;
    bool withShift;
  };

  static std::optional<Keystroke> findInLayout(char32_t character, const KeyboardState& state);
  /// Types as many characters as the spare keys allow, and returns how many.
  size_t typeSome(std::span<const char32_t> characters, const KeyboardState& state);
  void bindSpareKeys();
  void press(std::span<const Keystroke> keystrokes);

  InputInjector& keyboard_;
  Bind bind_;
  /// The characters of the spare keys, two for each. Until it is full it only grows, because programs read the keymap
  /// some time after a key.
  std::vector<char32_t> bound_;
  std::chrono::steady_clock::time_point typedAt_;
  std::set<uint16_t> heldModifiers_;
};

}  // namespace nestri
