// SPDX-License-Identifier: Apache-2.0
// Injects input into a Wayland desktop through a virtual keyboard and pointer, which both X11 and Wayland programs
// treat as real devices. If the compositor is gone, input is dropped and the connection is retried once a second.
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
