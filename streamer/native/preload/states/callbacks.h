// SPDX-License-Identifier: Apache-2.0
// Stands between a core and the callbacks by which RetroArch takes its picture and sound, and gives it input.
#pragma once

#include "libretro.h"

namespace nestri::states {

/// Whether `wrapCallbackSetter` handles a core's function of this name.
bool isCallbackSetter(const char* name);

/// Returns the function to give to RetroArch in place of the core's `real` one.
void* wrapCallbackSetter(const char* name, void* real);

/// Runs a frame, and hands its sound on only afterwards. Otherwise the picture would wait for the sound server.
void runShownFrame(const Core& core);

/// Runs a frame, and drops its picture and sound.
void runHiddenFrame(const Core& core);

/// Polls the input for the coming frame. Returns whether the last shown frame has read anything that has changed since.
bool pollForChange();

}  // namespace nestri::states
