// SPDX-License-Identifier: Apache-2.0
// Tests whether OpenGL programs can draw on an X display, with the driver that the environment selects. A driver may
// hang or crash, and Xlib exits on a protocol error, so call this in a separate process.
#pragma once

#include "native/base/error.h"

#include <string>

namespace nestri {

/// Draws into a window through GLX, and returns the renderer's name once the X server has those pixels.
/// The display must have 24-bit colour and no window manager.
Result<std::string> tryDisplay(const std::string& name);

}  // namespace nestri
