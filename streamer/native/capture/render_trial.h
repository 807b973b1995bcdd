// SPDX-License-Identifier: Apache-2.0
// Tests whether a GPU can render, by creating an OpenGL ES context on its render node as a compositor does. Driver
// libraries are loaded on demand, and a missing one is named in the error. A driver may hang or crash, so call this in
// a separate process.
#pragma once

#include "native/base/error.h"

#include <string>

namespace nestri {

/// The renderer's name, such as `AMD Radeon RX 6800 (radeonsi, navi21, ...)`.
Result<std::string> tryRenderNode(const std::string& path);

}  // namespace nestri
