// SPDX-License-Identifier: Apache-2.0
// How the native code of the window tells TypeScript what happens. view/src/window/addon.ts lists the types.
#pragma once

#include <functional>
#include <string>

namespace nestri::view {

/// Any thread; never blocks.
using Events = std::function<void(const char* type, std::string text)>;

}  // namespace nestri::view
