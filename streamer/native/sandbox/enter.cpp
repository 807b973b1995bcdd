// SPDX-License-Identifier: Apache-2.0
// From its user namespace, a program cannot read the runner's memory, environment or descriptors.
#include "stages.h"

#include <fcntl.h>
#include <sched.h>
#include <seccomp.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>

namespace nestri::sandbox {
namespace {

constexpr std::string_view kPrefix = "NESTRI_INNER_";

/// Large parts of the kernel that no game needs. They fail with ENOSYS, so that libraries fall back to other calls.
/// Namespaces and mounts stay allowed, for the sandboxes of Steam and Chromium.
constexpr std::array kDeniedCalls{
    SCMP_SYS(add_key),           SCMP_SYS(request_key), SCMP_SYS(keyctl),         SCMP_SYS(bpf),
    SCMP_SYS(perf_event_open),   SCMP_SYS(userfaultfd), SCMP_SYS(io_uring_setup), SCMP_SYS(io_uring_enter),
    SCMP_SYS(io_uring_register), SCMP_SYS(syslog),      SCMP_SYS(quotactl),       SCMP_SYS(open_by_handle_at),
};

void filterSystemCalls() {
  const auto check = [](int result) {
    errno = -result;
    must(result, "cannot filter system calls");
  };
  scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
  // Many games are 32-bit programs.
  if (seccomp_arch_native() == SCMP_ARCH_X86_64)
    check(seccomp_arch_add(filter, SCMP_ARCH_X86));
  if (seccomp_arch_native() == SCMP_ARCH_AARCH64)
    check(seccomp_arch_add(filter, SCMP_ARCH_ARM));
  // Linux 5.15 would otherwise turn off speculative store bypass, which slows games down.
  seccomp_attr_set(filter, SCMP_FLTATR_CTL_SSB, 1);
  for (const int call : kDeniedCalls)
    check(seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), call, 0));
  check(seccomp_load(filter));
}

int openRunnersDescriptor(int number) {
  const std::string path = "/proc/" + std::to_string(getppid()) + "/fd/" + std::to_string(number);
  return must(open(path.c_str(), O_RDONLY | O_CLOEXEC), "cannot find the game's namespaces");
}

void joinNamespaces(bool keepsNetwork) {
  const int user = openRunnersDescriptor(kUserNamespace);
  const int mounts = openRunnersDescriptor(kMountNamespace);
  const int network = openRunnersDescriptor(kNetworkNamespace);
  std::array<char, PATH_MAX> folder{};
  const bool hasFolder = getcwd(folder.data(), folder.size()) != nullptr;
  must(setns(user, CLONE_NEWUSER), "cannot enter the game's user namespace");
  must(setns(mounts, CLONE_NEWNS), "cannot enter the game's mount namespace");
  if (!keepsNetwork)
    must(setns(network, CLONE_NEWNET), "cannot enter the game's network");
  if (hasFolder)
    must(chdir(folder.data()), "cannot enter the working directory");
  closefrom(STDERR_FILENO + 1);
}

/// Since Linux 5.14, processes are counted for each user namespace.
void limitProcesses(rlim_t most) {
  rlimit limit{};
  must(getrlimit(RLIMIT_NPROC, &limit), "cannot limit processes");
  limit.rlim_cur = limit.rlim_max = std::min(most, limit.rlim_max);
  must(setrlimit(RLIMIT_NPROC, &limit), "cannot limit processes");
}

/// The prefix has kept LD_PRELOAD and PATH, which name files that the game can write, from applying outside.
void unwrapEnvironment() {
  char** kept = environ;
  for (char** entry = environ; *entry != nullptr; entry++) {
    if (std::string_view(*entry).starts_with(kPrefix))
      *kept++ = *entry + kPrefix.size();
  }
  *kept = nullptr;
}

}  // namespace

void enterStage(Words& words) {
  const rlim_t processes = words.take("--processes") ? words.number() : RLIM_INFINITY;
  // If the machine runs out of memory, the kernel kills these programs first.
  writeFile("/proc/self/oom_score_adj", "1000");
  joinNamespaces(words.take("--host-network"));
  limitProcesses(processes);
  filterSystemCalls();
  unwrapEnvironment();
}

}  // namespace nestri::sandbox
