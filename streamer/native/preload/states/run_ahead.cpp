// SPDX-License-Identifier: Apache-2.0
#include "run_ahead.h"

#include "callbacks.h"
#include "core.h"
#include "frontend.h"

#include <stdlib.h>
#include <string.h>

namespace nestri::states {
namespace {

/// The game's speed is judged by so many frames.
constexpr int kJudgedFrames = 120;
/// Following a screen may slow the game by 1 %.
constexpr double kLowestSpeed = 0.97;
/// A longer time between two frames is a pause or the menu, not a slow machine.
constexpr int64_t kPauseNs = 250'000'000;
/// After a slow stretch, run-ahead returns when this many in a row had full speed: about half a minute.
constexpr int kStretchesOff = 15;

struct Buffer {
  /// False if there is no memory.
  bool resize(size_t wanted) {
    void* const moved = wanted == size ? data : realloc(data, wanted + 1);
    if (moved == nullptr && wanted != size)
      return false;
    data = static_cast<unsigned char*>(moved);
    size = wanted;
    return true;
  }
  unsigned char* data;
  size_t size;
};

struct {
  bool hasEnded;
  /// Whether the last frame may still be taken back. Only then do the buffers count.
  bool isTentative;
  Buffer stateBefore;
  Buffer saveBefore;
  /// Empty if the frame did not change the battery save.
  Buffer saveAfter;
} last = {};

struct {
  int64_t frameAtNs;
  int64_t sinceNs;
  int frames;
  int stretchesOff;
} speed = {};

bool keepsSpeed() {
  const int64_t atNs = nowNs();
  if (atNs - speed.frameAtNs > kPauseNs) {
    speed.sinceNs = atNs;
    speed.frames = 0;
  } else if (++speed.frames == kJudgedFrames) {
    const double fps = static_cast<double>(kJudgedFrames * kSecondNs) / static_cast<double>(atNs - speed.sinceNs);
    if (fps < kLowestSpeed * coreAvInfo().fps)
      speed.stretchesOff = kStretchesOff;
    else if (speed.stretchesOff > 0)
      --speed.stretchesOff;
    speed.sinceNs = atNs;
    speed.frames = 0;
  }
  speed.frameAtNs = atNs;
  return speed.stretchesOff == 0;
}

Buffer batterySave(const Core& core) {
  auto* const data = static_cast<unsigned char*>(core.memory(kSaveRam));
  return {data, data == nullptr ? 0 : core.memorySize(kSaveRam)};
}

bool remember(const Core& core) {
  const QuickStates quick;
  const Buffer save = batterySave(core);
  if (!last.stateBefore.resize(core.serializeSize()) || last.stateBefore.size == 0 ||
      !last.saveBefore.resize(save.size))
    return false;
  if (save.size > 0)
    memcpy(last.saveBefore.data, save.data, save.size);
  return core.serialize(last.stateBefore.data, last.stateBefore.size);
}

/// RetroArch's thread for battery saves copies the core's memory between any two frames. False if it has to see the
/// frame's changes, which makes the frame final.
bool hideSaveChanges(const Core& core) {
  const Buffer save = batterySave(core);
  if (save.size != last.saveBefore.size)
    return false;
  const bool isChanged = save.size > 0 && memcmp(save.data, last.saveBefore.data, save.size) != 0;
  if (!last.saveAfter.resize(isChanged ? save.size : 0))
    return false;
  if (isChanged) {
    memcpy(last.saveAfter.data, save.data, save.size);
    memcpy(save.data, last.saveBefore.data, save.size);
  }
  return true;
}

void redoLastFrame(const Core& core) {
  const QuickStates quick;
  // A state that the core has just written only fails to load if the core is broken.
  last.hasEnded = !core.unserialize(last.stateBefore.data, last.stateBefore.size);
  if (last.hasEnded)
    return;
  last.isTentative = false;
  runHiddenFrame(core);
}

}  // namespace

void runNextFrame(const Core& core) {
  const bool isOn = !last.hasEnded && getenv("NESTRI_RUN_AHEAD") != nullptr && keepsSpeed();
  if (isOn && last.isTentative && pollForChange())
    redoLastFrame(core);
  keepLastFrame(core);
  const bool isRemembered = isOn && remember(core);
  runShownFrame(core);
  last.isTentative = isRemembered && hideSaveChanges(core);
}

void keepLastFrame(const Core& core) {
  if (!last.isTentative)
    return;
  last.isTentative = false;
  const Buffer save = batterySave(core);
  // Only the bytes that the frame has changed, because a cheat may have written others since.
  for (size_t at = 0; at < last.saveAfter.size && at < save.size; ++at) {
    if (last.saveAfter.data[at] != last.saveBefore.data[at])
      save.data[at] = last.saveAfter.data[at];
  }
}

void endRunAhead() {
  last.hasEnded = true;
  last.isTentative = false;
}

}  // namespace nestri::states
