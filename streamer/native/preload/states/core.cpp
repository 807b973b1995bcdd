// SPDX-License-Identifier: Apache-2.0
#include "core.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

namespace nestri::states {
namespace {

constexpr int64_t kSecondNs = 1'000'000'000;
constexpr time_t kCaptureWaitSeconds = 2;
/// RetroArch loads a state during the first frames. If it has not by then, it could not read the file.
constexpr int kLoadingFrames = 600;

/// RetroArch's container is a signature and blocks, each with a name and a length. It skips the block NSTR, by which
/// the runner tells a checkpoint from the state of a clean exit (retroarch/states.ts).
constexpr char kStateHead[] = "RASTATE\1NSTR\0\0\0\0MEM ";
constexpr char kStateEnd[] = "END \0\0\0\0";
constexpr size_t kHeadBytes = sizeof kStateHead - 1;
constexpr size_t kEndBytes = sizeof kStateEnd - 1;
constexpr size_t kBlockAlignment = 8;

/// Only the emulator's thread uses this.
struct {
  void (*init)();
  void (*deinit)();
  void (*run)();
  bool (*unserialize)(const void*, size_t);
  size_t (*serializeSize)();
  bool (*serialize)(void*, size_t);
  bool isInitialized;
  bool isBusy;
  bool hasRun;
  /// Until this is 0, a capture would replace the player's progress with a game that has just booted.
  int loadingFrames;
  char statePath[PATH_MAX];
} core = {};
thread_local bool isEmulatorThread = false;

/// Guards the variables below it.
pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
pthread_cond_t served = PTHREAD_COND_INITIALIZER;
bool canCapture = false;
/// Only a frame clears it: a closing RetroArch may finish the load after it has taken what it saves.
bool isLoading = false;
Capture* wanted = nullptr;

void setLoading(bool value) {
  pthread_mutex_lock(&mutex);
  isLoading = value;
  pthread_mutex_unlock(&mutex);
}

void serializeInto(Capture& capture) {
  const size_t size = core.serializeSize();
  const auto length = static_cast<uint32_t>(size);
  const size_t dataAt = kHeadBytes + sizeof length;
  const size_t endAt = dataAt + ((size + kBlockAlignment - 1) / kBlockAlignment * kBlockAlignment);
  capture.size = size == 0 ? 0 : endAt + kEndBytes;
  auto* const bytes = size == 0 ? nullptr : static_cast<unsigned char*>(calloc(capture.size, 1));
  if (bytes == nullptr || !core.serialize(bytes + dataAt, size)) {
    free(bytes);
    return;
  }
  memcpy(bytes, kStateHead, kHeadBytes);
  // The format is little-endian, like every CPU that we run on.
  memcpy(bytes + kHeadBytes, &length, sizeof length);
  memcpy(bytes + endAt, kStateEnd, kEndBytes);
  capture.bytes = bytes;
  capture.atNs = nowNs();
  snprintf(capture.path, sizeof capture.path, "%s", core.statePath);
}

void init() {
  isEmulatorThread = true;
  core.isInitialized = true;
  core.hasRun = false;
  setLoading(false);
  core.init();
}

void deinit() {
  suspendCaptures();
  core.statePath[0] = '\0';
  core.deinit();
  core.isInitialized = false;
}

void run() {
  core.isBusy = true;
  core.run();
  core.isBusy = false;
  core.hasRun = true;
  if (core.loadingFrames > 0)
    --core.loadingFrames;
  pthread_mutex_lock(&mutex);
  canCapture = core.statePath[0] != '\0' && core.loadingFrames == 0;
  isLoading = isLoading && !canCapture;
  pthread_mutex_unlock(&mutex);
  serveCapture();
}

bool unserialize(const void* data, size_t size) {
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
  return strcmp(name, "retro_unserialize") == 0 ? reinterpret_cast<void*>(unserialize) : nullptr;
}

}  // namespace

bool isCoreFunction(const char* name) {
  return wrapperOf(name) != nullptr;
}

void* lookUpInCore(Dlsym lookUp, void* library, const char* name) {
  const bool isBound = !core.isInitialized && bind(core.init, lookUp, library, "retro_init") &&
                       bind(core.deinit, lookUp, library, "retro_deinit") &&
                       bind(core.run, lookUp, library, "retro_run") &&
                       bind(core.unserialize, lookUp, library, "retro_unserialize") &&
                       bind(core.serializeSize, lookUp, library, "retro_serialize_size") &&
                       bind(core.serialize, lookUp, library, "retro_serialize");
  return isBound ? wrapperOf(name) : lookUp(library, name);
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

void serveCapture() {
  if (!isEmulatorThread || core.isBusy)
    return;
  pthread_mutex_lock(&mutex);
  if (wanted != nullptr) {
    core.isBusy = true;
    serializeInto(*wanted);
    core.isBusy = false;
    wanted = nullptr;
    pthread_cond_signal(&served);
  }
  pthread_mutex_unlock(&mutex);
}

void suspendCaptures() {
  pthread_mutex_lock(&mutex);
  canCapture = false;
  wanted = nullptr;
  pthread_cond_signal(&served);
  pthread_mutex_unlock(&mutex);
}

int64_t nowNs() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (now.tv_sec * kSecondNs) + now.tv_nsec;
}

Captured captureState(Capture& capture) {
  capture = {};
  if (isEmulatorThread)
    return Captured::NoGame;
  timespec deadline{};
  clock_gettime(CLOCK_MONOTONIC, &deadline);
  deadline.tv_sec += kCaptureWaitSeconds;
  pthread_mutex_lock(&mutex);
  wanted = canCapture ? &capture : nullptr;
  bool isLate = false;
  while (wanted != nullptr && !isLate)
    isLate = pthread_cond_clockwait(&served, &mutex, CLOCK_MONOTONIC, &deadline) != 0;
  const bool hasFailed = wanted != nullptr || capture.size > 0;
  wanted = nullptr;
  pthread_mutex_unlock(&mutex);
  if (capture.bytes != nullptr)
    return Captured::Yes;
  return hasFailed ? Captured::Failed : Captured::NoGame;
}

}  // namespace nestri::states
