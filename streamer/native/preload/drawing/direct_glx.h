// SPDX-License-Identifier: Apache-2.0
// Direct frames for games that draw through GLX (ADR 71). They are converted in a context of our own, so that the
// game's state, object names and errors stay as they are.
#pragma once

#include "pacing.h"

namespace nestri::drawing {

/// Call it in place of `swap`, the driver's glXSwapBuffers. True if the encoder has the frame, so it must not be
/// swapped.
bool sendDirectly(const void* swap, void* display, Surface drawable);

/// The hooks of glReadBuffer and glDrawBuffer. Frames are swapped while a game uses the front buffer, which needs them.
void selectReadBuffer(void (*real)(unsigned), unsigned buffer);
void selectDrawBuffer(void (*real)(unsigned), unsigned buffer);

}  // namespace nestri::drawing
