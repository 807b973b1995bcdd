// SPDX-License-Identifier: Apache-2.0
// Injects input into an X display through XTEST, on its own connection. It uses XCB because Xlib's error handlers are
// process-wide and exit by default. If the display is gone, input is dropped and the connection is retried once a
// second.

#pragma once

#include <expected>
#include <memory>
#include <string>

#include "input/input_injector.h"
#include "native/base/error.h"

namespace nestri {

/// Connects to `display` (":0", "host:0.1"; empty = DISPLAY). Fails with ERR_INPUT where there is no such display or it
/// lacks XTEST. Not thread-safe, see InputInjector. Never waits for the X server after this. With `focuses` a click
/// gives its window the keyboard.
std::expected<std::unique_ptr<InputInjector>, Error> openX11Injector(const std::string& display, bool focuses = false);

}  // namespace nestri
