// SPDX-License-Identifier: Apache-2.0
// Writes a game's automatic state and its battery save, in an order that keeps the state from being the older one.
// Both files stay as they are until the state has loaded.
#pragma once

#include "files.h"

namespace nestri::states {

/// Starts the thread that writes a checkpoint for each line of the standard input, and answers on the standard output
/// (game/checkpoints.ts).
void serveRunner();

/// Writes a checkpoint and then the battery save, with the same modification time. Without a checkpoint, the battery
/// save is the newer file.
int commitBatterySave(const char* path, Bytes content);

/// Writes the automatic state that RetroArch has made itself.
int commitExitState(const char* path, Bytes content);

}  // namespace nestri::states
