// SPDX-License-Identifier: Apache-2.0
// Follows the libretro core that RetroArch runs, and captures its state between two frames.
#pragma once

#include <limits.h>
#include <stddef.h>
#include <stdint.h>

namespace nestri::states {

using Dlsym = void* (*)(void*, const char*);

/// Whether `lookUpInCore` handles this name.
bool isCoreFunction(const char* name);

/// Looks up a function of a core, and wraps it. A second instance, as run-ahead loads one, is left alone.
void* lookUpInCore(Dlsym lookUp, void* library, const char* name);

/// Notes where RetroArch has looked for the game's automatic state. It does so once, before the first frame.
void setStatePath(const char* path, bool exists);

/// Whether the core still holds a game that has just booted, while the player's progress is in the automatic state.
bool isLoadingState();

/// Serves a waiting capture unless the core is busy. RetroArch's menu runs no frames, but it still polls for input.
void serveCapture();

/// Makes captures fail until the next frame, so that none waits for a game that is closing.
void suspendCaptures();

/// CLOCK_MONOTONIC.
int64_t nowNs();

struct Capture {
  /// A whole state file, from malloc(). Null if there is none.
  unsigned char* bytes;
  size_t size;
  /// As `nowNs`.
  int64_t atNs;
  char path[PATH_MAX];
};

enum class Captured : uint8_t { Yes, NoGame, Failed };

/// Waits up to two seconds until the emulator's thread has captured a state. Calls must not overlap.
Captured captureState(Capture& capture);

}  // namespace nestri::states
