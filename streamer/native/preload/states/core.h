// SPDX-License-Identifier: Apache-2.0
// Follows the libretro core that RetroArch runs, and runs jobs on it between two frames.
#pragma once

#include "state_file.h"

#include <limits.h>
#include <stddef.h>
#include <stdint.h>

namespace nestri::states {

using Dlsym = void* (*)(void*, const char*);

/// Whether `lookUpInCore` handles this name.
bool isCoreFunction(const char* name);

/// Looks up a function of a core, and wraps it. A second instance, as RetroArch's run-ahead loads one, is left alone.
void* lookUpInCore(Dlsym lookUp, void* library, const char* name);

/// Notes where RetroArch has looked for the game's automatic state. It does so once, before the first frame.
void setStatePath(const char* path, bool exists);

/// Whether the core still holds a game that has just booted, while the player's progress is in the automatic state.
bool isLoadingState();

/// RetroArch polls for input: once for each frame that counts, and also in its menu. Waiting jobs run then.
void onPoll();

/// Makes jobs fail until the next frame, so that none waits for a game that is closing.
void suspendJobs();

/// Whether the caller is inside a job.
bool isInJob();

/// Makes the core skip its frames, while RetroArch runs on.
void setPaused(bool isPaused);

constexpr int64_t kSecondNs = 1'000'000'000;

/// CLOCK_MONOTONIC.
int64_t nowNs();

enum class Served : uint8_t { Yes, NoGame, Late };

/// Waits until the emulator's thread has run `job`, or has not begun it for two seconds.
Served runBetweenFrames(void (*job)(void*), void* argument = nullptr);

/// The answer for the runner: `success`, "skipped" if no game with states runs, or the cause of a failure.
const char* outcomeOf(Served result, const char* success);

// Only a job may call these.
const char* automaticStatePath();
bool hasStates();
bool serializeInto(StateFile& state);
bool unserializeFrom(const StateFile& state, bool keepsBatterySave = false);
void resetCore();

}  // namespace nestri::states
