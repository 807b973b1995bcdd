// SPDX-License-Identifier: Apache-2.0
#include "typist.h"

#include "native/input/input_decoder.h"

#include <linux/input-event-codes.h>
#include <xkbcommon/xkbcommon.h>

#include <algorithm>
#include <thread>

namespace nestri {
namespace {

/// How long programs get to read a spare key before it means something else.
constexpr std::chrono::milliseconds kReadingTime{300};
constexpr uint32_t kUnicodeKeysymOffset = 0x01000000;

/// Each as `xkb_keysym_to_utf32` gives it, without the control characters that have no key.
std::vector<char32_t> charactersOf(std::string_view utf8) {
  std::vector<char32_t> characters;
  while (const auto first = firstUtf8(utf8)) {
    utf8.remove_prefix(first->lengthBytes);
    const char32_t value = first->value;
    if (value == '\n' || value == 0x7F)
      characters.push_back(value == '\n' ? '\r' : '\b');
    else if (value == '\r' || value == '\t' || value == '\b' || (value >= 0x20 && value < 0x7F) || value >= 0xA0)
      characters.push_back(value);
  }
  return characters;
}

/// Beyond Latin-1 it is the character's number even if an older name exists, because some toolkits know those badly.
uint32_t keysymOf(char32_t character) {
  return character <= 0xFF ? xkb_utf32_to_keysym(character) : kUnicodeKeysymOffset + character;
}

}  // namespace

void Typist::noteKey(uint16_t evdevCode, bool pressed) {
  if (!pressed)
    heldModifiers_.erase(evdevCode);
  else if (evdevCode == KEY_LEFTSHIFT || evdevCode == KEY_RIGHTSHIFT || evdevCode == KEY_RIGHTALT)
    heldModifiers_.insert(evdevCode);
}

void Typist::type(std::string_view utf8, const KeyboardState& state) {
  const std::vector<char32_t> characters = charactersOf(utf8);
  const std::set<uint16_t> held = heldModifiers_;
  for (const uint16_t evdevCode : held)
    keyboard_.key(evdevCode, false);
  if (state.capsLock)
    keyboard_.locks(false, state.numLock);
  for (size_t typed = typeSome(characters, state); typed < characters.size();) {
    keyboard_.flush();
    std::this_thread::sleep_until(typedAt_ + kReadingTime);
    bound_.clear();
    typed += typeSome(std::span(characters).subspan(typed), state);
  }
  if (state.capsLock)
    keyboard_.locks(true, state.numLock);
  for (const uint16_t evdevCode : held)
    keyboard_.key(evdevCode, true);
}

/// AltGr is of no use: Wine applies the last state of it that it has seen to all keys that wait in its queue.
std::optional<Typist::Keystroke> Typist::findInLayout(char32_t character, const KeyboardState& state) {
  for (size_t code = 0; code < state.keys.size(); ++code) {
    // The keypad depends on Num Lock.
    if (code == KEY_KPASTERISK || (code > KEY_SPACE && code != KEY_102ND))
      continue;
    for (const bool withShift : {false, true}) {
      if (xkb_keysym_to_utf32(state.keys[code][withShift ? 1 : 0]) == character)
        return Keystroke{static_cast<uint16_t>(code), withShift};
    }
  }
  return std::nullopt;
}

size_t Typist::typeSome(std::span<const char32_t> characters, const KeyboardState& state) {
  const size_t boundBefore = bound_.size();
  std::vector<Keystroke> keystrokes;
  for (const char32_t character : characters) {
    if (const auto keystroke = findInLayout(character, state)) {
      keystrokes.push_back(*keystroke);
      continue;
    }
    const auto place = static_cast<size_t>(std::ranges::find(bound_, character) - bound_.begin());
    if (place == 2 * kSpareKeys)
      break;
    if (place == bound_.size())
      bound_.push_back(character);
    keystrokes.push_back({static_cast<uint16_t>(kFirstSpareKey + (place / 2)), place % 2 == 1});
  }
  // In one change, because window managers and toolkits take long to read a keymap.
  if (bound_.size() > boundBefore)
    bindSpareKeys();
  press(keystrokes);
  return keystrokes.size();
}

void Typist::bindSpareKeys() {
  std::vector<KeySymbols> keys;
  // X11 would turn a key with only a capital into the small letter, so the last key may have its character twice.
  for (size_t place = 0; place < bound_.size(); place += 2)
    keys.push_back({keysymOf(bound_[place]), keysymOf(bound_[std::min(place + 1, bound_.size() - 1)])});
  bind_(keys);
}

void Typist::press(std::span<const Keystroke> keystrokes) {
  bool isShifted = false;
  for (const auto& [evdevCode, withShift] : keystrokes) {
    if (withShift != isShifted)
      keyboard_.key(KEY_LEFTSHIFT, withShift);
    isShifted = withShift;
    keyboard_.key(evdevCode, true);
    keyboard_.key(evdevCode, false);
    typedAt_ = std::chrono::steady_clock::now();
  }
  if (isShifted)
    keyboard_.key(KEY_LEFTSHIFT, false);
}

}  // namespace nestri
