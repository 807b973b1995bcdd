// SPDX-License-Identifier: Apache-2.0
// Initializes GStreamer once per process. It is never deinitialized, because other worker threads may still use it.
#pragma once

#include "native/base/error.h"

#include <string>

namespace nestri {

/// Initialises GStreamer; safe to call from several threads and more than once.
Result<void> startGStreamer();

/// Version of the library that is loaded, e.g. `GStreamer 1.22.0`.
std::string gstreamerVersion();

}  // namespace nestri
