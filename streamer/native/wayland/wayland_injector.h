// SPDX-License-Identifier: Apache-2.0
// Puts input into a Wayland desktop as a keyboard and a mouse of its compositor, so that X11 and Wayland programs take
// it for real. A compositor that is gone swallows input; it is tried again once a second.
#pragma once

#include "input/input_injector.h"
#include "native/base/error.h"

#include <memory>
#include <string>

namespace nestri {

/// Connects to the compositor at `display`, a socket in XDG_RUNTIME_DIR or its path. `layout` is the keyboard's, see
/// KeyboardLayout. Fails with ERR_INPUT. Not thread-safe, see InputInjector.
Result<std::unique_ptr<InputInjector>> openWaylandInjector(const std::string& display, const std::string& layout);

}  // namespace nestri
