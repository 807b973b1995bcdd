// SPDX-License-Identifier: Apache-2.0
// An XKB keyboard layout: tracks modifier state, and builds keymaps that bind spare keys to arbitrary characters. Not
// thread-safe.
#pragma once

#include "native/base/error.h"
#include "typist.h"

#include <xkbcommon/xkbcommon.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>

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

  /// The map as text, with these meanings for the keys from kFirstSpareKey on.
  [[nodiscard]] std::string text(std::span<const KeySymbols> spareKeys) const;
  [[nodiscard]] KeyboardState state() const;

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
};

}  // namespace nestri
