// SPDX-License-Identifier: Apache-2.0
#include "keyboard_layout.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>

namespace nestri {
namespace {

/// XKB's keycodes are those of X11: evdev codes and eight.
constexpr uint32_t kKeycodeOffset = 8;
/// X11 knows no higher one, and most programs are X11 programs.
constexpr uint32_t kHighestKeycode = 255;
constexpr uint16_t kCapsLock = 58;
constexpr uint16_t kNumLock = 69;

/// The name of the keysym that types a character; empty where none does.
std::string keysymName(char32_t character) {
  switch (character) {
    case '\n':
    case '\r':
      return "Return";
    case '\t':
      return "Tab";
    case '\b':
    case 0x7F:
      return "BackSpace";
    default:
      break;
  }
  if (character < 0x20 || (character >= 0x80 && character < 0xA0))
    return "NoSymbol";
  char name[16];
  // By its number also where an older name exists: some toolkits know those badly.
  std::snprintf(name, sizeof(name), "U%04X", static_cast<unsigned>(character));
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
  for (uint32_t keycode = kHighestKeycode; keycode > kKeycodeOffset; --keycode) {
    const bool hasName = xkb_keymap_key_get_name(opened.keymap_.get(), keycode) != nullptr;
    if (hasName && xkb_keymap_num_layouts_for_key(opened.keymap_.get(), keycode) == 0)
      opened.spareCodes_.push_back(static_cast<uint16_t>(keycode - kKeycodeOffset));
  }
  return opened;
}

std::string KeyboardLayout::text(std::span<const char32_t> characters) const {
  char* raw = xkb_keymap_get_as_string(keymap_.get(), XKB_KEYMAP_FORMAT_TEXT_V1);
  std::string map(raw != nullptr ? raw : "");
  std::free(raw);
  std::string keys;
  for (size_t i = 0; i < std::min(characters.size(), spareCodes_.size()); ++i) {
    const char* key = xkb_keymap_key_get_name(keymap_.get(), spareCodes_[i] + kKeycodeOffset);
    keys += std::string("\tkey <") + key + "> { [ " + keysymName(characters[i]) + ", " + keysymName(characters[i]) +
            " ] };\n";
  }
  // Symbols are the last section: its end is the last but one.
  const size_t end = map.rfind("};");
  const size_t endOfSymbols = end == std::string::npos ? end : map.rfind("};", end - 1);
  if (endOfSymbols != std::string::npos)
    map.insert(endOfSymbols, keys);
  return map;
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
