// SPDX-License-Identifier: Apache-2.0
// Who plays a gamepad, and whether programs read it.
#pragma once

#include <cstdint>
#include <string>

namespace nestri {

/// Who plays a pad: the viewer, and which of their gamepads it is.
struct GamepadOwner {
  std::string viewer;
  uint8_t index = 0;
  bool operator==(const GamepadOwner&) const = default;
};

/// A seated viewer, and which of the game's players it is, from 0.
struct SeatedPlayer {
  std::string viewer;
  int player = 0;
  /// Whether the number also holds for the room's only gamepad.
  bool isFixed = false;
};

/// Which player a gamepad is.
struct GamepadPlayer {
  GamepadOwner owner;
  int player = 0;
};

/// A gamepad that is plugged in.
struct GamepadStatus {
  int gamepad = 0;
  /// Who played it last; empty if nobody has.
  GamepadOwner owner;
  /// How many times programs have it open.
  int readers = 0;
  /// Whether its owner has pressed it for some seconds while no program had it open.
  bool isUnread = false;
};

}  // namespace nestri
