// SPDX-License-Identifier: Apache-2.0
// nestri-confine PROGRAM [ARGUMENT ...]: runs a program that cannot connect to abstract sockets outside itself. A
// sandbox that shares the network also shares those, and a desktop's X server admits its user there without a cookie.
// Exit status 3: the kernel cannot do this; it needs Landlock of Linux 6.12.
#include <linux/keyctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>

namespace {

/// `landlock_ruleset_attr`, which older headers have without the last field.
struct Ruleset {
  uint64_t files = 0;
  uint64_t network = 0;
  uint64_t scoped = 0;
};
constexpr uint64_t kAbstractSockets = 1;
constexpr int kUnsupported = 3;

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2)
    return 64;
  // Leaves the keys of the login session behind.
  syscall(SYS_keyctl, KEYCTL_JOIN_SESSION_KEYRING, nullptr);
  // No rule for files: that would forbid the mounts of Steam's own sandbox.
  const Ruleset ruleset{.scoped = kAbstractSockets};
  const long rules = syscall(SYS_landlock_create_ruleset, &ruleset, sizeof ruleset, 0);
  if (rules < 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || syscall(SYS_landlock_restrict_self, rules, 0) != 0) {
    std::perror("Landlock");
    return kUnsupported;
  }
  execvp(argv[1], argv + 1);
  std::perror(argv[1]);
  return 127;
}
