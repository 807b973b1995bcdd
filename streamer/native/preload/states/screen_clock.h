// SPDX-License-Identifier: Apache-2.0
// Runs the game at the rate of the player's screen, if that is within 1 % of its own, and starts each frame so that it
// arrives shortly before a refresh (docs/adr/0010-the-players-screen-as-the-clock.md).
#pragma once

#include <stdint.h>

namespace nestri::states {

/// The screen refreshes every `refreshNs`, and wants frames `laterNs` later; negative = earlier. Any thread may call
/// it.
void reportScreen(int32_t refreshNs, int32_t laterNs);

/// Sleeps until the next frame is due. It returns at once while the game keeps its own rate.
void waitForFrame();

}  // namespace nestri::states
