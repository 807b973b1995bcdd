// SPDX-License-Identifier: Apache-2.0
#include "keyboard_layout.h"

#include <cstdio>
#include <cstdlib>

namespace nestri {
namespace {

/// XKB's keycodes are those of X11: evdev codes and eight.
constexpr uint32_t kKeycodeOffset = 8;
constexpr uint16_t kCapsLock = 58;
constexpr uint16_t kNumLock = 69;

std::string keysymName(uint32_t keysym) {
  char name[16];
  std::snprintf(name, sizeof(name), "0x%x", keysym);
  return name;
}

}  // namespace

Result<KeyboardLayout> KeyboardLayout::open(const std::string& name) {
  const size_t bracket = name.find('(');
  const std::string layout = name.empty() ? "us" : name.substr(0, bracket);
  const std::string variant =
      bracket == std::string::npos ? "" : name.substr(bracket + 1, name.find(')') - bracket - 1);
  const std::unique_ptr<xkb_context, Unref<&xkb_context_unref>> context(xkb_context_new(XKB_CONTEXT_NO_FLAGS));
  const xkb_rule_names names{
      .rules = "evdev", .model = "pc105", .layout = layout.c_str(), .variant = variant.c_str(), .options = ""};
  KeyboardLayout opened;
  if (context)
    opened.keymap_.reset(xkb_keymap_new_from_names(context.get(), &names, XKB_KEYMAP_COMPILE_NO_FLAGS));
  if (!opened.keymap_)
    return fail("ERR_INPUT", "there is no keyboard layout " + name + "; XKB's names are meant, such as de or us(intl)");
  opened.state_.reset(xkb_state_new(opened.keymap_.get()));
  return opened;
}

std::string KeyboardLayout::text(std::span<const KeySymbols> spareKeys) const {
  char* raw = xkb_keymap_get_as_string(keymap_.get(), XKB_KEYMAP_FORMAT_TEXT_V1);
  std::string map(raw != nullptr ? raw : "");
  std::free(raw);
  std::string keys;
  uint32_t keycode = kFirstSpareKey + kKeycodeOffset;
  for (const auto& [plain, shifted] : spareKeys) {
    if (const char* key = xkb_keymap_key_get_name(keymap_.get(), keycode++))
      keys += std::string("\treplace key <") + key + "> { type = \"TWO_LEVEL\", [ " + keysymName(plain) + ", " +
              keysymName(shifted) + " ] };\n";
  }
  // Symbols are the last section: its end is the last but one.
  const size_t end = map.rfind("};");
  const size_t endOfSymbols = end == std::string::npos ? end : map.rfind("};", end - 1);
  if (endOfSymbols != std::string::npos)
    map.insert(endOfSymbols, keys);
  return map;
}

KeyboardState KeyboardLayout::state() const {
  const auto isLocked = [this](const char* modifier) {
    return xkb_state_mod_name_is_active(state_.get(), modifier, XKB_STATE_MODS_LOCKED) > 0;
  };
  KeyboardState state{.keys = std::vector<KeySymbols>(kLastLayoutKey + 1),
                      .capsLock = isLocked(XKB_MOD_NAME_CAPS),
                      .numLock = isLocked(XKB_MOD_NAME_NUM)};
  for (uint32_t code = 1; code <= kLastLayoutKey; ++code) {
    for (uint32_t level = 0; level < 2; ++level) {
      const xkb_keysym_t* keysyms = nullptr;
      if (xkb_keymap_key_get_syms_by_level(keymap_.get(), code + kKeycodeOffset, 0, level, &keysyms) == 1)
        state.keys[code][level] = *keysyms;
    }
  }
  return state;
}

void KeyboardLayout::press(uint16_t evdevCode, bool pressed) {
  xkb_state_update_key(state_.get(), evdevCode + kKeycodeOffset, pressed ? XKB_KEY_DOWN : XKB_KEY_UP);
}

void KeyboardLayout::setLocks(bool caps, bool num) {
  const auto toggle = [this](const char* modifier, uint16_t evdevCode, bool wanted) {
    if ((xkb_state_mod_name_is_active(state_.get(), modifier, XKB_STATE_MODS_LOCKED) > 0) == wanted)
      return;
    press(evdevCode, true);
    press(evdevCode, false);
  };
  toggle(XKB_MOD_NAME_CAPS, kCapsLock, caps);
  toggle(XKB_MOD_NAME_NUM, kNumLock, num);
}

Modifiers KeyboardLayout::modifiers() const {
  return {.depressed = xkb_state_serialize_mods(state_.get(), XKB_STATE_MODS_DEPRESSED),
          .latched = xkb_state_serialize_mods(state_.get(), XKB_STATE_MODS_LATCHED),
          .locked = xkb_state_serialize_mods(state_.get(), XKB_STATE_MODS_LOCKED),
          .group = xkb_state_serialize_layout(state_.get(), XKB_STATE_LAYOUT_EFFECTIVE)};
}

}  // namespace nestri
