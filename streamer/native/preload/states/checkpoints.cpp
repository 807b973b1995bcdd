// SPDX-License-Identifier: Apache-2.0
#include "checkpoints.h"

#include "core.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace nestri::states {
namespace {

constexpr int64_t kSecondNs = 1'000'000'000;
constexpr const char* kWritten = "written";

/// Held from a capture to the last rename, so that files reach the disk in the order of their contents. It also guards
/// the variables below it.
pthread_mutex_t writing = PTHREAD_MUTEX_INITIALIZER;
Capture capture = {};
int64_t checkpointNs = 0;

void useCheckpointTime(timespec& modified) {
  modified = {static_cast<time_t>(checkpointNs / kSecondNs), static_cast<long>(checkpointNs % kSecondNs)};
}

/// A core may write a memory card of its own just after the capture. That file has to count as newer.
void backdateToCapture(timespec& modified) {
  const int64_t atNs = (modified.tv_sec * kSecondNs) + modified.tv_nsec - (nowNs() - capture.atNs);
  // The file system's clock is coarse, and a checkpoint must not seem older than the battery save before it.
  checkpointNs = atNs > checkpointNs ? atNs : checkpointNs;
  useCheckpointTime(modified);
}

void keepTime(timespec&) {}

/// Returns `kWritten`, "skipped" if no game with states runs, or the cause of a failure.
const char* writeCheckpoint() {
  const Captured captured = captureState(capture);
  if (captured != Captured::Yes)
    return captured == Captured::NoGame ? "skipped" : "the emulator gave no state";
  const int error = replaceFile(capture.path, {capture.bytes, capture.size}, backdateToCapture);
  free(capture.bytes);
  return error == 0 ? kWritten : strerrordesc_np(error);
}

/// Returns false at the end of the input.
bool awaitRequest() {
  for (char byte = '\0'; byte != '\n';) {
    // RetroArch makes the descriptor non-blocking, and read() is our own function.
    pollfd input = {STDIN_FILENO, POLLIN, 0};
    poll(&input, 1, -1);
    const long count = syscall(SYS_read, STDIN_FILENO, &byte, 1);
    if (count == 0 || (count < 0 && errno != EAGAIN && errno != EINTR))
      return false;
  }
  return true;
}

void* serve(void*) {
  while (awaitRequest()) {
    pthread_mutex_lock(&writing);
    const char* const outcome = writeCheckpoint();
    pthread_mutex_unlock(&writing);
    // RetroArch's output may have stopped within a line.
    dprintf(STDOUT_FILENO, "\nnestri-checkpoint: %s\n", outcome);
  }
  return nullptr;
}

}  // namespace

void serveRunner() {
  // Signals must keep going to RetroArch's own threads.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  pthread_t thread = {};
  if (pthread_create(&thread, nullptr, serve, nullptr) == 0)
    pthread_detach(thread);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

int commitBatterySave(const char* path, Bytes content) {
  // As the newer file, it would make the next start set the state aside.
  if (isLoadingState())
    return 0;
  pthread_mutex_lock(&writing);
  const bool hasCheckpoint = writeCheckpoint() == kWritten;
  int error = replaceFile(path, content, hasCheckpoint ? useCheckpointTime : keepTime);
  if (error != 0)
    error = overwriteFile(path, content);
  pthread_mutex_unlock(&writing);
  return error;
}

int commitExitState(const char* path, Bytes content) {
  suspendCaptures();
  if (isLoadingState())
    return 0;
  pthread_mutex_lock(&writing);
  const int error = replaceFile(path, content, keepTime);
  // The battery save of this exit follows. A slow sync must not make it look like that of a later run.
  if (error == 0)
    utimensat(AT_FDCWD, path, nullptr, 0);
  pthread_mutex_unlock(&writing);
  return error;
}

}  // namespace nestri::states
