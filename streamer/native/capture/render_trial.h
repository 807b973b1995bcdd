// SPDX-License-Identifier: Apache-2.0
// Whether a GPU can be drawn on, found out by making an OpenGL ES context on its render node as a compositor does. The
// driver's libraries are looked for when it is asked: a machine without them answers with what is missing. A driver may
// hang or end its process: call it in one of its own.
#pragma once

#include "native/base/error.h"

#include <string>

namespace nestri {

/// The renderer's name, such as `AMD Radeon RX 6800 (radeonsi, navi21, ...)`.
Result<std::string> tryRenderNode(const std::string& path);

}  // namespace nestri
