// SPDX-License-Identifier: Apache-2.0
// The functions of libc that this library replaces in RetroArch (docs/adr/0047-checkpoints.md). It changes nothing in
// other programs that inherit LD_PRELOAD.
#include "checkpoints.h"
#include "controls.h"
#include "core.h"

#include "preload/interpose.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

namespace nestri::states {
namespace {

constexpr const char* kStateSuffix = ".state.auto";
constexpr const char* kBatterySaveSuffix = ".srm";

bool isRetroArch = false;
/// False in a room without automatic states. RetroArch then writes its files as it would without this library, and no
/// job runs, because jobs wait for the state's path.
bool keepsStates = false;

[[gnu::constructor]] void start() {
  isRetroArch = strcmp(program_invocation_short_name, "retroarch") == 0;
  keepsStates = isRetroArch && getenv("NESTRI_PACING_ONLY") == nullptr;
  if (isRetroArch)
    serveRunner();
}

bool endsWith(const char* path, const char* suffix) {
  const size_t length = path == nullptr ? 0 : strlen(path);
  return length >= strlen(suffix) && strcmp(path + length - strlen(suffix), suffix) == 0;
}

/// That of the drawing library, if it is loaded after this one.
Dlsym nextDlsym() {
  static void* cached = nullptr;
  void* function = __atomic_load_n(&cached, __ATOMIC_RELAXED);
  if (function == nullptr) {
    function = reinterpret_cast<Dlsym>(dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34"))(RTLD_NEXT, "dlsym");
    __atomic_store_n(&cached, function, __ATOMIC_RELAXED);
  }
  return reinterpret_cast<Dlsym>(function);
}

/// RetroArch truncates these files and then writes them, so a kill would leave half of one. Null for any other file.
FILE* openSave(const char* path, const char* mode) {
  // A core that writes such a file during a job would wait for the thread that waits for the job.
  if (!keepsStates || isInJob() || strcmp(mode, "wb") != 0)
    return nullptr;
  if (endsWith(path, kBatterySaveSuffix))
    return openBuffered(path, commitBatterySave);
  return endsWith(path, kStateSuffix) ? openBuffered(path, commitExitState) : nullptr;
}

int noteStat(const char* path, int result) {
  if (keepsStates && endsWith(path, kStateSuffix))
    setStatePath(path, result == 0);
  return result;
}

}  // namespace
}  // namespace nestri::states

using namespace nestri::states;

EXPORT void* dlsym(void* library, const char* name) noexcept {
  if (isRetroArch && library != RTLD_NEXT && isCoreFunction(name))
    return lookUpInCore(nextDlsym(), library, name);
  // This must be a tail call: RTLD_NEXT and RTLD_DEFAULT depend on the caller's address.
  return nextDlsym()(library, name);
}

EXPORT FILE* fopen(const char* path, const char* mode) {
  FILE* const save = openSave(path, mode);
  return save != nullptr ? save : NEXT(fopen)(path, mode);
}

EXPORT FILE* fopen64(const char* path, const char* mode) {
  FILE* const save = openSave(path, mode);
  return save != nullptr ? save : NEXT(fopen64)(path, mode);
}

EXPORT int stat(const char* path, struct stat* status) noexcept {
  return noteStat(path, NEXT(stat)(path, status));
}

EXPORT int stat64(const char* path, struct stat64* status) noexcept {
  return noteStat(path, NEXT(stat64)(path, status));
}

/// With `stdin_cmd_enable`, RetroArch polls its standard input for commands, also in its menu. The input is ours.
EXPORT ssize_t read(int descriptor, void* buffer, size_t size) {
  if (!isRetroArch || descriptor != STDIN_FILENO)
    return NEXT(read)(descriptor, buffer, size);
  onPoll();
  if (const size_t length = takeCommand(static_cast<char*>(buffer), size); length > 0)
    return static_cast<ssize_t>(length);
  errno = EAGAIN;
  return -1;
}
