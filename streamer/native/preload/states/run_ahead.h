// SPDX-License-Identifier: Apache-2.0
// Hides one frame of a game's lag (docs/adr/0062-run-ahead.md). If the input has changed, the last frame is taken back
// and run again with the new input. Only the emulator's thread calls these functions.
#pragma once

#include "libretro.h"

namespace nestri::states {

/// Runs the next frame, with run-ahead if the runner has asked for it and the machine keeps the game's speed.
/// Afterwards the battery save in the core's memory lacks the changes of a frame that may still be taken back.
void runNextFrame(const Core& core);

/// Makes the last frame final. This must precede anything that reads or changes the core's state.
void keepLastFrame(const Core& core);

/// The game is unloaded. The runner's request was only for that game.
void endRunAhead();

}  // namespace nestri::states
