// SPDX-License-Identifier: Apache-2.0
// The callback through which native code sends events to TypeScript. view/src/window/addon.ts lists the types.
#pragma once

#include <functional>
#include <string>

namespace nestri {

/// Any thread; never blocks.
using Events = std::function<void(const char* type, std::string text)>;

}  // namespace nestri
