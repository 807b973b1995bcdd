// SPDX-License-Identifier: Apache-2.0
// Replies to a game's ioctl() calls on a gamepad, as the kernel would.
#pragma once

#include "native/input/gamepad_model.h"

namespace nestri::gamepads {

/// One of a pad's nodes.
struct Node {
  int number = -1;
  /// /dev/input/js*, for games older than /dev/input/event*.
  bool isOld = false;
  /// Where it lies.
  const char* folder = "";
};

/// Refuses a call of a program for that reason (errno).
int refuse(int reason);

/// Sends a request to the runner, over the socket behind a descriptor of a game.
bool send(int descriptor, const Request& request);

/// Answers ioctl(). The requests are those of linux/input.h and linux/joystick.h.
int control(int descriptor, const Node& node, unsigned long request, void* argument);

}  // namespace nestri::gamepads
