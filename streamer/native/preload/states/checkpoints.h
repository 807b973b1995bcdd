// SPDX-License-Identifier: Apache-2.0
// Writes a game's states and its battery save, in an order that keeps the automatic state from being the older one.
// All files stay as they are until that state has loaded.
#pragma once

#include "files.h"

namespace nestri::states {

// These return "written", "skipped" if no game with states runs, or the cause of a failure.

/// Replaces the automatic state while the game runs on.
const char* writeCheckpoint();

/// `slot` is what follows `.state` in the file's name.
const char* saveState(const char* slot);

/// Keeps the present state as `NAME.state.undo`, the four before it as `.undo1` to `.undo4`, and loads a slot's. That
/// may be one of these, or `.earlier`: the state before the changes that followed each other within two minutes. After
/// a failure, the game is where it was.
const char* loadState(const char* slot, bool keepsBatterySave);

/// As `loadState`, but it presses the console's reset button.
const char* resetGame();

/// Writes a checkpoint and then the battery save, with the same modification time. Without a checkpoint, the battery
/// save is the newer file.
int commitBatterySave(const char* path, Bytes content);

/// Writes the automatic state that RetroArch has made itself.
int commitExitState(const char* path, Bytes content);

}  // namespace nestri::states
