// SPDX-License-Identifier: Apache-2.0
// Decodes the binary input messages of the data channels. The format is written down in
// packages/protocol/src/messages/input.ts; the golden vectors in packages/protocol/src/golden/input.json are checked
// against both decoders. Pure; never allocates.

#pragma once

#include "gamepad_model.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace nestri {

/// Keys and buttons that one snapshot can name (MAX_HELD_CODES of packages/protocol/src/messages/limits.ts).
inline constexpr size_t kMaxHeldCodes = 32;
/// Longest text of one message, in bytes of UTF-8.
inline constexpr size_t kMaxTextBytes = 1024;

enum class InputType : uint8_t {
  key = 0x01,
  button = 0x02,
  wheel = 0x03,
  held = 0x04,
  release = 0x05,
  text = 0x06,
  locks = 0x07,
  phase = 0x08,
  unplug = 0x09,
  clipboard = 0x0a,
  screen = 0x0b,
  clock = 0x0c,
  relative = 0x11,
  absolute = 0x12,
  total = 0x13,
  gamepad = 0x14,
  voice = 0x15,
};

/// One message. Only the fields of its type mean something.
struct InputMessage {
  InputType type = InputType::release;
  /// Counts every message of the page, over both channels, modulo 2^32.
  uint32_t seq = 0;
  /// key, button: Linux evdev code.
  uint16_t code = 0;
  bool pressed = false;
  /// wheel: 1/120 notch, positive y scrolls down. relative: pixels. absolute: 0..65535 over width and height.
  /// total: the sum of all relative motion, wrapped to 32 bits. screen: width and height in pixels.
  int32_t x = 0;
  int32_t y = 0;
  /// phase, clock: microseconds that pictures are wanted later.
  int16_t laterUs = 0;
  /// clock: the time between two refreshes of the player's screen.
  uint32_t refreshNs = 0;
  /// pad, unplug: which one of the page's.
  uint8_t gamepadIndex = 0;
  gamepads::State gamepad;
  /// locks: whether they are on at the viewer's keyboard.
  bool capsLock = false;
  bool numLock = false;
  /// held: the first `heldCount` entries are down right now; may repeat.
  std::array<uint16_t, kMaxHeldCodes> heldCodes{};
  uint8_t heldCount = 0;
  /// text: valid UTF-8, at most kMaxTextBytes. clipboard, voice: as many bytes. Points into the decoded bytes.
  std::string_view text;
  /// clipboard: more of the text follows.
  bool isPart = false;
};

/// The message, or nothing where the bytes are not exactly one message of the format. Reserved bytes are ignored.
std::optional<InputMessage> decodeInput(std::span<const uint8_t> bytes);

/// What a `phase` message says, which is no input; nothing where it is another one.
std::optional<int16_t> decodePhase(std::span<const uint8_t> bytes);

/// A `screen` message, which is no input either; nothing if it is another one.
std::optional<InputMessage> decodeScreen(std::span<const uint8_t> bytes);

/// The same for a `clock` message.
std::optional<InputMessage> decodeClock(std::span<const uint8_t> bytes);

/// The first character of well-formed UTF-8 and how many bytes it takes, or nothing where `text` is empty or its start
/// is not well-formed (Unicode 15, table 3-7: no overlong forms, no surrogates, at most U+10FFFF).
struct Utf8Character {
  char32_t value;
  size_t lengthBytes;
};
std::optional<Utf8Character> firstUtf8(std::string_view text);

}  // namespace nestri
