// SPDX-License-Identifier: Apache-2.0
// Makes the socket of a gamepad behave like a device node.
#pragma once

#include "answers.h"

#include <sys/types.h>

namespace nestri::gamepads {

/// The gamepad whose socket has this path; its number is -1 if there is none.
Node nodeAt(const char* path);

/// The gamepad behind a descriptor, if this process has used a gamepad.
Node nodeOf(int descriptor);

/// Opens a gamepad by the path of its socket, with the flags of open().
int openNode(const char* path, int flags);

dev_t deviceNumber(const Node& node);

}  // namespace nestri::gamepads
