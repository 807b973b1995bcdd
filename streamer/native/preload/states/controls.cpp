// SPDX-License-Identifier: Apache-2.0
#include "controls.h"

#include "checkpoints.h"
#include "core.h"
#include "frontend.h"
#include "screen_clock.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace nestri::states {
namespace {

constexpr size_t kMaxRequestBytes = 64;
/// A command counts like a held key. RetroArch 1.20 polls more than once for a frame of its menu, and sees only the
/// last.
constexpr int kPollsOfPress = 3;
constexpr const char* kDone = "done";
constexpr const char* kCommands[] = {"MENU_TOGGLE\n", "DISK_EJECT_TOGGLE\n", "DISK_NEXT\n", "DISK_PREV\n"};

/// One of `kCommands`, until RetroArch has polled for it. Atomic.
const char* waitingCommand = nullptr;

/// Returns false at the end of the input. A longer line is cut.
bool readRequest(char (&line)[kMaxRequestBytes]) {
  size_t length = 0;
  for (char byte = '\0'; byte != '\n';) {
    // RetroArch makes the descriptor non-blocking, and read() is our own function.
    pollfd input = {STDIN_FILENO, POLLIN, 0};
    poll(&input, 1, -1);
    const long count = syscall(SYS_read, STDIN_FILENO, &byte, 1);
    if (count == 0 || (count < 0 && errno != EAGAIN && errno != EINTR))
      return false;
    if (count > 0 && byte != '\n' && length + 1 < sizeof line)
      line[length++] = byte;
  }
  line[length] = '\0';
  return true;
}

const char* queueCommand(const char* name) {
  for (const char* command : kCommands) {
    if (strncmp(command, name, strlen(name)) == 0 && command[strlen(name)] == '\n') {
      __atomic_store_n(&waitingCommand, command, __ATOMIC_RELEASE);
      return kDone;
    }
  }
  return "unknown command";
}

/// FAST_FORWARD DISC DISCS EJECTED PATH
const char* describeGame() {
  static char text[PATH_MAX + kMaxRequestBytes];
  const auto describe = [](void*) {
    const Drive drive = readDrive();
    snprintf(text, sizeof text, "game %d %u %u %d %s", static_cast<int>(isFastForward()), drive.disc, drive.discs,
             static_cast<int>(drive.isEjected), automaticStatePath());
  };
  return outcomeOf(runBetweenFrames(describe), text);
}

/// REFRESH_NS LATER_NS
const char* followScreen(const char* argument) {
  // Not strtol(), for which newer headers choose a symbol that older C libraries lack.
  char* rest = nullptr;
  const double refreshNs = strtod(argument, &rest);
  const double laterNs = strtod(rest, nullptr);
  if (!(refreshNs >= 0 && refreshNs <= INT32_MAX && laterNs >= INT32_MIN && laterNs <= INT32_MAX))
    return "invalid times";
  reportScreen(static_cast<int32_t>(refreshNs), static_cast<int32_t>(laterNs));
  return kDone;
}

const char* answer(char* request) {
  char* const space = strchr(request, ' ');
  const char* const argument = space == nullptr ? "" : space + 1;
  if (space != nullptr)
    *space = '\0';
  const auto is = [request](const char* name) { return strcmp(request, name) == 0; };
  bool isOn = strcmp(argument, "on") == 0;
  if (is("checkpoint"))
    return writeCheckpoint();
  if (is("status"))
    return describeGame();
  if (is("save"))
    return saveState(argument);
  if (is("load") || is("load-keeping-save"))
    return loadState(argument, !is("load"));
  if (is("reset"))
    return resetGame();
  if (is("screen"))
    return followScreen(argument);
  if (is("press"))
    return queueCommand(argument);
  if (is("fast-forward"))
    return outcomeOf(runBetweenFrames([](void* value) { setFastForward(*static_cast<bool*>(value)); }, &isOn), kDone);
  if (!is("pause"))
    return "unknown request";
  setPaused(isOn);
  return kDone;
}

void* serve(void*) {
  // RetroArch's output may have stopped within a line.
  for (char request[kMaxRequestBytes]; readRequest(request);)
    dprintf(STDOUT_FILENO, "\nnestri-checkpoint: %s\n", answer(request));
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

size_t takeCommand(char* buffer, size_t size) {
  // Only the emulator's thread polls.
  static const char* command = nullptr;
  static int readsLeft = 0;
  if (readsLeft == 0) {
    command = __atomic_exchange_n(&waitingCommand, nullptr, __ATOMIC_ACQUIRE);
    readsLeft = command == nullptr ? 0 : 2 * kPollsOfPress;
  }
  if (readsLeft == 0)
    return 0;
  --readsLeft;
  // A poll reads until it gets nothing.
  if (readsLeft % 2 == 0 || strlen(command) >= size)
    return 0;
  memcpy(buffer, command, strlen(command) + 1);
  return strlen(command);
}

}  // namespace nestri::states
