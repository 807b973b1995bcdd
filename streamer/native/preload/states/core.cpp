// SPDX-License-Identifier: Apache-2.0
#include "core.h"

#include "callbacks.h"
#include "frontend.h"
#include "run_ahead.h"
#include "screen_clock.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

namespace nestri::states {
namespace {

constexpr time_t kJobWaitSeconds = 2;
/// A skipped frame gives RetroArch neither video nor sound to wait for.
constexpr timespec kSkippedFrame = {0, 15'000'000};
/// RetroArch loads a state during the first frames. If it has not by then, it could not read the file.
constexpr int kLoadingFrames = 600;
/// After so many frames, no poll is going to come: a paused core may be the one that asks for them.
constexpr int kFramesWithoutPoll = 30;

/// Only the emulator's thread uses this.
struct : Core {
  bool isInitialized;
  bool isBusy;
  bool hasRun;
  bool hasPolledInFrame;
  int framesSincePoll;
  /// Until this is 0, a capture would replace the player's progress with a game that has just booted.
  int loadingFrames;
  char statePath[PATH_MAX];
} core = {};
thread_local bool isEmulatorThread = false;
thread_local bool isJobRunning = false;
/// Atomic.
bool skipsFrames = false;

struct Job {
  void (*function)(void*);
  void* argument;
  bool hasRun;
};

/// Held by the thread whose job waits.
pthread_mutex_t asking = PTHREAD_MUTEX_INITIALIZER;

/// Guards the variables below it.
pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
pthread_cond_t served = PTHREAD_COND_INITIALIZER;
bool takesJobs = false;
/// Only a frame clears it: a closing RetroArch may finish the load after it has taken what it saves.
bool isLoading = false;
Job* wanted = nullptr;

void setLoading(bool value) {
  pthread_mutex_lock(&mutex);
  isLoading = value;
  pthread_mutex_unlock(&mutex);
}

void serveJob() {
  pthread_mutex_lock(&mutex);
  if (wanted != nullptr) {
    core.isBusy = isJobRunning = true;
    keepLastFrame(core);
    wanted->function(wanted->argument);
    core.isBusy = isJobRunning = false;
    wanted->hasRun = true;
    wanted = nullptr;
    pthread_cond_signal(&served);
  }
  pthread_mutex_unlock(&mutex);
}

void init() {
  isEmulatorThread = true;
  core.isInitialized = true;
  core.hasRun = false;
  setLoading(false);
  core.init();
}

void deinit() {
  suspendJobs();
  endRunAhead();
  core.statePath[0] = '\0';
  core.deinit();
  core.isInitialized = false;
}

void setEnvironment(Environment ofRetroArch) {
  core.setEnvironment(wrapEnvironment(ofRetroArch));
}

void run() {
  core.hasPolledInFrame = false;
  core.isBusy = true;
  if (core.hasRun && core.loadingFrames == 0 && __atomic_load_n(&skipsFrames, __ATOMIC_RELAXED)) {
    nanosleep(&kSkippedFrame, nullptr);
  } else {
    waitForFrame();
    runNextFrame(core);
  }
  core.isBusy = false;
  core.hasRun = true;
  if (core.loadingFrames > 0)
    --core.loadingFrames;
  pthread_mutex_lock(&mutex);
  takesJobs = core.statePath[0] != '\0' && core.loadingFrames == 0;
  isLoading = isLoading && !takesJobs;
  pthread_mutex_unlock(&mutex);
  // RetroArch's own run-ahead adds frames without a poll, and takes them back with whatever a job has changed.
  if (core.framesSincePoll < kFramesWithoutPoll)
    ++core.framesSincePoll;
  if (core.hasPolledInFrame || core.framesSincePoll == kFramesWithoutPoll)
    serveJob();
}

void getAvInfo(AvInfo* info) {
  core.getAvInfo(info);
  noteAvInfo(*info);
}

void reset() {
  keepLastFrame(core);
  core.reset();
}

bool serialize(void* data, size_t size) {
  keepLastFrame(core);
  return core.serialize(data, size);
}

bool unserialize(const void* data, size_t size) {
  keepLastFrame(core);
  core.isBusy = true;
  const bool isLoaded = core.unserialize(data, size);
  core.isBusy = false;
  core.loadingFrames = 0;
  return isLoaded;
}

template <typename Function>
bool bind(Function*& function, Dlsym lookUp, void* library, const char* name) {
  function = reinterpret_cast<Function*>(lookUp(library, name));
  return function != nullptr;
}

void* wrapperOf(const char* name) {
  if (strcmp(name, "retro_init") == 0)
    return reinterpret_cast<void*>(init);
  if (strcmp(name, "retro_deinit") == 0)
    return reinterpret_cast<void*>(deinit);
  if (strcmp(name, "retro_run") == 0)
    return reinterpret_cast<void*>(run);
  if (strcmp(name, "retro_set_environment") == 0)
    return reinterpret_cast<void*>(setEnvironment);
  if (strcmp(name, "retro_get_system_av_info") == 0)
    return reinterpret_cast<void*>(getAvInfo);
  if (strcmp(name, "retro_reset") == 0)
    return reinterpret_cast<void*>(reset);
  if (strcmp(name, "retro_serialize") == 0)
    return reinterpret_cast<void*>(serialize);
  return strcmp(name, "retro_unserialize") == 0 ? reinterpret_cast<void*>(unserialize) : nullptr;
}

}  // namespace

bool isCoreFunction(const char* name) {
  return wrapperOf(name) != nullptr || isCallbackSetter(name);
}

void* lookUpInCore(Dlsym lookUp, void* library, const char* name) {
  const bool isBound =
      !core.isInitialized && bind(core.init, lookUp, library, "retro_init") &&
      bind(core.deinit, lookUp, library, "retro_deinit") && bind(core.run, lookUp, library, "retro_run") &&
      bind(core.reset, lookUp, library, "retro_reset") && bind(core.memory, lookUp, library, "retro_get_memory_data") &&
      bind(core.memorySize, lookUp, library, "retro_get_memory_size") &&
      bind(core.setEnvironment, lookUp, library, "retro_set_environment") &&
      bind(core.unserialize, lookUp, library, "retro_unserialize") &&
      bind(core.serializeSize, lookUp, library, "retro_serialize_size") &&
      bind(core.getAvInfo, lookUp, library, "retro_get_system_av_info") &&
      bind(core.serialize, lookUp, library, "retro_serialize");
  if (!isBound)
    return lookUp(library, name);
  return isCallbackSetter(name) ? wrapCallbackSetter(name, lookUp(library, name)) : wrapperOf(name);
}

void setStatePath(const char* path, bool exists) {
  if (!isEmulatorThread || !core.isInitialized || core.statePath[0] != '\0')
    return;
  snprintf(core.statePath, sizeof core.statePath, "%s", path);
  core.loadingFrames = exists ? kLoadingFrames : 0;
  // A later look at the file is no load, and must not cost the saves of a game that was played.
  setLoading(exists && !core.hasRun);
}

bool isLoadingState() {
  pthread_mutex_lock(&mutex);
  const bool result = isLoading;
  pthread_mutex_unlock(&mutex);
  return result;
}

void onPoll() {
  if (!isEmulatorThread)
    return;
  core.framesSincePoll = 0;
  if (core.isBusy)
    core.hasPolledInFrame = true;
  else
    serveJob();
}

void suspendJobs() {
  pthread_mutex_lock(&mutex);
  takesJobs = false;
  wanted = nullptr;
  pthread_cond_signal(&served);
  pthread_mutex_unlock(&mutex);
}

bool isInJob() {
  return isJobRunning;
}

void setPaused(bool isPaused) {
  __atomic_store_n(&skipsFrames, isPaused, __ATOMIC_RELAXED);
}

int64_t nowNs() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (now.tv_sec * kSecondNs) + now.tv_nsec;
}

Served runBetweenFrames(void (*job)(void*), void* argument) {
  if (isEmulatorThread)
    return Served::NoGame;
  pthread_mutex_lock(&asking);
  timespec deadline{};
  clock_gettime(CLOCK_MONOTONIC, &deadline);
  deadline.tv_sec += kJobWaitSeconds;
  Job own = {job, argument, false};
  pthread_mutex_lock(&mutex);
  wanted = takesJobs ? &own : nullptr;
  bool isLate = false;
  while (wanted != nullptr && !isLate)
    isLate = pthread_cond_clockwait(&served, &mutex, CLOCK_MONOTONIC, &deadline) != 0;
  const Served missed = wanted == nullptr ? Served::NoGame : Served::Late;
  wanted = nullptr;
  pthread_mutex_unlock(&mutex);
  pthread_mutex_unlock(&asking);
  return own.hasRun ? Served::Yes : missed;
}

const char* outcomeOf(Served result, const char* success) {
  if (result == Served::Yes)
    return success;
  return result == Served::NoGame ? "skipped" : "the emulator does not respond";
}

const char* automaticStatePath() {
  return core.statePath;
}

bool hasStates() {
  return core.serializeSize() > 0;
}

bool serializeInto(StateFile& state) {
  const size_t size = core.serializeSize();
  unsigned char* const room = state.create(size);
  return room != nullptr && core.serialize(room, size);
}

bool unserializeFrom(const StateFile& state, bool keepsBatterySave) {
  const size_t size = keepsBatterySave && core.memory(kSaveRam) != nullptr ? core.memorySize(kSaveRam) : 0;
  void* const kept = size == 0 ? nullptr : malloc(size);
  if (kept == nullptr)
    return size == 0 && core.unserialize(state.ofCore().data, state.ofCore().size);
  memcpy(kept, core.memory(kSaveRam), size);
  const bool isLoaded = core.unserialize(state.ofCore().data, state.ofCore().size);
  if (core.memory(kSaveRam) != nullptr && core.memorySize(kSaveRam) == size)
    memcpy(core.memory(kSaveRam), kept, size);
  free(kept);
  return isLoaded;
}

void resetCore() {
  core.reset();
}

}  // namespace nestri::states
