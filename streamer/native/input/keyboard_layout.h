// SPDX-License-Identifier: Apache-2.0
// An XKB keyboard layout: tracks modifier state, and builds keymaps that bind spare keys to arbitrary characters. Not
// thread-safe.
#pragma once

#include "native/base/error.h"

#include <xkbcommon/xkbcommon.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace nestri {

struct Modifiers {
  uint32_t depressed = 0;
  uint32_t latched = 0;
  uint32_t locked = 0;
  uint32_t group = 0;
  bool operator==(const Modifiers&) const = default;
};

class KeyboardLayout {
 public:
  /// `name` is a layout of XKB with an optional variant: `de`, `us(dvorak)`. Empty = `us`.
  static Result<KeyboardLayout> open(const std::string& name);

  /// Evdev codes of keys that mean nothing in the layout.
  [[nodiscard]] const std::vector<uint16_t>& spareCodes() const { return spareCodes_; }
  /// The map as text. The first spare keys type these characters, whatever else is pressed.
  [[nodiscard]] std::string text(std::span<const char32_t> characters) const;

  /// Takes note of a key by its evdev code.
  void press(uint16_t evdevCode, bool pressed);
  void setLocks(bool caps, bool num);
  [[nodiscard]] Modifiers modifiers() const;

 private:
  template <auto Function>
  struct Unref {
    template <typename T>
    void operator()(T* value) const {
      Function(value);
    }
  };

  std::unique_ptr<xkb_keymap, Unref<&xkb_keymap_unref>> keymap_;
  std::unique_ptr<xkb_state, Unref<&xkb_state_unref>> state_;
  std::vector<uint16_t> spareCodes_;
};

}  // namespace nestri
