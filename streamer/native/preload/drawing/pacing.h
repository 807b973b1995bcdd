// SPDX-License-Identifier: Apache-2.0
// Vertical sync for a desktop that has none. The game waits after it has shown a frame, so the frame is not delayed,
// and the next one starts from fresh input.
#pragma once

#include <stdint.h>

namespace nestri::drawing {

/// A GLX drawable, or the address of an EGL surface or of an SDL renderer or window.
using Surface = uintptr_t;

/// The desktop's refresh rate from NESTRI_VSYNC_HZ. With 0, this library changes nothing.
int refreshHz();

constexpr int unsetInterval = -1;

/// The refreshes that each frame of a surface lasts, or `unsetInterval`.
int intervalOf(Surface surface);
void setInterval(Surface surface, int interval);

/// Waits so that the surface's frames are `refreshes` apart on average. A late frame does not wait.
void waitAfterFrame(Surface surface, double refreshes);

}  // namespace nestri::drawing
