// SPDX-License-Identifier: Apache-2.0
#include "checkpoints.h"

#include "core.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

namespace nestri::states {
namespace {

constexpr const char* kWritten = "written";
/// The states that changes have left, the newest first (`leftSuffix` of runner/emulator/state-files.ts). Five stay. The
/// sixth place holds the oldest one during a change, which may be the return to it.
constexpr const char* kLeftSlots[] = {".undo", ".undo1", ".undo2", ".undo3", ".undo4", ".undo5"};
constexpr size_t kKeptStates = 5;
constexpr const char* kUndoSlot = kLeftSlots[0];
/// The state before a series of changes, until the player returns to it. Whoever tries one state after another would
/// otherwise lose it.
constexpr const char* kEarlierSlot = ".earlier";
constexpr int64_t kSeriesGapNs = 120 * kSecondNs;
constexpr size_t kAutomaticSuffixBytes = sizeof ".auto" - 1;

/// Held from a capture to the last rename, so that files reach the disk in the order of their contents. It also guards
/// the variables below it.
pthread_mutex_t writing = PTHREAD_MUTEX_INITIALIZER;
int64_t capturedNs = 0;
int64_t checkpointNs = 0;
/// That of the last capture.
char automaticPath[PATH_MAX] = {};

struct Writing {
  Writing() { pthread_mutex_lock(&writing); }
  Writing(const Writing&) = delete;
  Writing& operator=(const Writing&) = delete;
  ~Writing() { pthread_mutex_unlock(&writing); }
};

struct SlotPath {
  explicit SlotPath(const char* slot) {
    const auto stem = static_cast<int>(strlen(automaticPath) - kAutomaticSuffixBytes);
    snprintf(text, sizeof text, "%.*s%s", stem, automaticPath, slot);
  }
  char text[PATH_MAX] = {};
};

/// What the emulator's thread does: it captures the game, and then perhaps changes it.
struct Change {
  const StateFile* toLoad = nullptr;
  bool keepsBatterySave = false;
  bool resets = false;
  StateFile before;
  const char* failure = nullptr;
};

void useCheckpointTime(timespec& modified) {
  modified = {static_cast<time_t>(checkpointNs / kSecondNs), static_cast<long>(checkpointNs % kSecondNs)};
}

/// A core may write a memory card of its own just after the capture. That file has to count as newer.
void backdateToCapture(timespec& modified) {
  const int64_t atNs = (modified.tv_sec * kSecondNs) + modified.tv_nsec - (nowNs() - capturedNs);
  // The file system's clock is coarse, and a checkpoint must not seem older than the battery save before it.
  checkpointNs = atNs > checkpointNs ? atNs : checkpointNs;
  useCheckpointTime(modified);
}

void keepTime(timespec&) {}

void carryOut(void* argument) {
  auto& change = *static_cast<Change*>(argument);
  if (!hasStates() || !serializeInto(change.before)) {
    change.failure = hasStates() ? "the emulator gave no state" : "skipped";
    return;
  }
  capturedNs = nowNs();
  snprintf(automaticPath, sizeof automaticPath, "%s", automaticStatePath());
  if (change.resets)
    resetCore();
  if (change.toLoad == nullptr || unserializeFrom(*change.toLoad, change.keepsBatterySave))
    return;
  // The core may have taken a part of it.
  unserializeFrom(change.before);
  change.failure = "the state is damaged, or belongs to another emulator";
}

/// Null, or the outcome of a failure.
const char* apply(Change& change) {
  const Served served = runBetweenFrames(carryOut, &change);
  return outcomeOf(served, change.failure);
}

const char* store(const char* path, const StateFile& state, void (*adjustTime)(timespec&)) {
  const int error = replaceFile(path, state.whole(), adjustTime);
  return error == 0 ? kWritten : strerrordesc_np(error);
}

const char* checkpoint() {
  Change capture;
  const char* const failure = apply(capture);
  return failure != nullptr ? failure : store(automaticPath, capture.before, backdateToCapture);
}

/// 0 if the slot has no file.
int64_t savedAtNs(const char* slot) {
  struct stat file = {};
  return stat(SlotPath(slot).text, &file) == 0 ? (file.st_mtim.tv_sec * kSecondNs) + file.st_mtim.tv_nsec : 0;
}

/// What a change does to `kEarlierSlot`.
enum class Series : uint8_t { begins, continues, ends };

/// Only the files decide, so a series outlasts a restart.
Series seriesOf(const char* slot) {
  const int64_t earlierNs = savedAtNs(kEarlierSlot);
  const int64_t undoNs = savedAtNs(kUndoSlot);
  // Without that file the game is at the player's real progress, so even an undo has to keep it.
  if (earlierNs == 0)
    return Series::begins;
  if (slot != nullptr && slot[0] == '.' && savedAtNs(slot) == earlierNs)
    return Series::ends;
  const bool isUndo = slot != nullptr && strcmp(slot, kUndoSlot) == 0;
  return isUndo || llabs(checkpointNs - undoNs) < kSeriesGapNs ? Series::continues : Series::begins;
}

bool moveSlot(const char* from, const char* to) {
  return rename(SlotPath(from).text, SlotPath(to).text) == 0;
}

/// The first of `kLeftSlots` without a file, or else the last one. A kill may have left a gap.
size_t firstFreePlace() {
  size_t place = 0;
  while (place < kKeptStates && savedAtNs(kLeftSlots[place]) != 0)
    ++place;
  return place;
}

/// Release 0.3.0 kept the start of a series only in `kEarlierSlot`, which the next series is about to replace.
void adoptSeriesStart() {
  for (const char* slot : kLeftSlots) {
    if (savedAtNs(slot) == savedAtNs(kEarlierSlot))
      return;
  }
  if (const size_t place = firstFreePlace(); place < kKeptStates)
    moveSlot(kEarlierSlot, kLeftSlots[place]);
}

/// Makes `state` the first of the states that were left. After a failure, those are as they were.
const char* keepForUndo(const StateFile& state) {
  const size_t freePlace = firstFreePlace();
  size_t gap = freePlace;
  while (gap > 0 && moveSlot(kLeftSlots[gap - 1], kLeftSlots[gap]))
    --gap;
  const char* const outcome =
      gap == 0 ? store(SlotPath(kUndoSlot).text, state, useCheckpointTime) : strerrordesc_np(errno);
  while (outcome != kWritten && gap < freePlace && moveSlot(kLeftSlots[gap + 1], kLeftSlots[gap]))
    ++gap;
  return outcome;
}

/// Loads `slot`, or resets if that is null. At each moment, files hold both the state that is left and the loaded one.
const char* changeGame(const char* slot, bool keepsBatterySave = false) {
  const Writing lock;
  // A core may crash on a damaged state.
  if (const char* const outcome = checkpoint(); outcome != kWritten)
    return outcome;
  const Series series = seriesOf(slot);
  StateFile state;
  if (const int error = slot == nullptr ? 0 : state.read(SlotPath(slot).text); error != 0)
    return error == EBADMSG ? "the state is damaged" : strerrordesc_np(error);
  Change change;
  change.toLoad = slot == nullptr ? nullptr : &state;
  change.keepsBatterySave = keepsBatterySave;
  change.resets = slot == nullptr;
  if (const char* const failure = apply(change))
    return failure;
  const char* const outcome = keepForUndo(change.before);
  if (outcome != kWritten) {
    Change back;
    back.toLoad = &change.before;
    apply(back);
  } else if (series == Series::begins) {
    adoptSeriesStart();
    // It gets the same time as `kUndoSlot`, which shows that it is the same state. That one is enough on a full disk.
    store(SlotPath(kEarlierSlot).text, change.before, useCheckpointTime);
  }
  if (checkpoint() != kWritten || outcome != kWritten)
    return outcome;
  unlink(SlotPath(kLeftSlots[kKeptStates]).text);
  if (series == Series::ends)
    unlink(SlotPath(kEarlierSlot).text);
  return outcome;
}

}  // namespace

const char* writeCheckpoint() {
  const Writing lock;
  return checkpoint();
}

const char* saveState(const char* slot) {
  const Writing lock;
  Change capture;
  const char* const failure = apply(capture);
  return failure != nullptr ? failure : store(SlotPath(slot).text, capture.before, keepTime);
}

const char* loadState(const char* slot, bool keepsBatterySave) {
  return changeGame(slot, keepsBatterySave);
}

const char* resetGame() {
  return changeGame(nullptr);
}

int commitBatterySave(const char* path, Bytes content) {
  // As the newer file, it would make the next start set the state aside.
  if (isLoadingState())
    return 0;
  const Writing lock;
  const bool hasCheckpoint = checkpoint() == kWritten;
  const int error = replaceFile(path, content, hasCheckpoint ? useCheckpointTime : keepTime);
  return error == 0 ? 0 : overwriteFile(path, content);
}

int commitExitState(const char* path, Bytes content) {
  suspendJobs();
  if (isLoadingState())
    return 0;
  const Writing lock;
  const int error = replaceFile(path, content, keepTime);
  // The battery save of this exit follows. A slow sync must not make it look like that of a later run.
  if (error == 0)
    utimensat(AT_FDCWD, path, nullptr, 0);
  return error;
}

}  // namespace nestri::states
