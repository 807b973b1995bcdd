// SPDX-License-Identifier: Apache-2.0
// The game's user namespace maps only our own user, who is not root. So every program that is executed there has no
// capabilities, and can change neither the mounts nor the packet filter.
#include "stages.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/keyctl.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <optional>

namespace nestri::sandbox {
namespace {

/// `landlock_ruleset_attr`, which older headers have without the last field.
struct Ruleset {
  uint64_t files = 0;
  uint64_t network = 0;
  uint64_t scoped = 0;
};
constexpr uint64_t kAbstractSockets = 1;
constexpr int kNoLandlock = 3;

struct Internet {
  std::string nft;
  std::string rules;
  std::string slirp4netns;
  std::string resolvConf;
};

/// On the host's network, a desktop's X server admits its user at an abstract socket without a cookie.
void forbidAbstractSockets() {
  // No rule for files: that would forbid the mounts of Steam's own sandbox.
  const Ruleset ruleset{.scoped = kAbstractSockets};
  const long rules = syscall(SYS_landlock_create_ruleset, &ruleset, sizeof ruleset, 0);
  if (rules < 0 || syscall(SYS_landlock_restrict_self, rules, 0) != 0) {
    std::perror("Landlock");
    _exit(kNoLandlock);
  }
}

void makeNamespaces() {
  const std::string user = std::to_string(getuid());
  const std::string group = std::to_string(getgid());
  must(unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWNET), "cannot create the game's namespaces");
  writeFile("/proc/self/setgroups", "deny");
  writeFile("/proc/self/uid_map", user + " " + user + " 1");
  writeFile("/proc/self/gid_map", group + " " + group + " 1");
  ifreq loopback{};
  std::string_view("lo").copy(loopback.ifr_name, IFNAMSIZ - 1);
  loopback.ifr_flags = IFF_UP;
  must(ioctl(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), SIOCSIFFLAGS, &loopback), "cannot start the loopback");
}

void loadFilter(const Internet& internet) {
  const pid_t child = must(fork(), "cannot fork");
  if (child == 0) {
    constexpr uint32_t kNetAdmin = 1U << CAP_NET_ADMIN;
    __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3};
    std::array<__user_cap_data_struct, 2> sets{{{kNetAdmin, kNetAdmin, kNetAdmin}, {}}};
    must(syscall(SYS_capset, &header, sets.data()), "cannot keep CAP_NET_ADMIN");
    must(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_NET_ADMIN, 0, 0), "cannot keep CAP_NET_ADMIN");
    execute({internet.nft, internet.rules});
  }
  int status = 0;
  must(waitpid(child, &status, 0), "cannot wait");
  if (status != 0)
    _exit(1);
}

void keepAs(int descriptor, int number) {
  must(dup2(descriptor, number), "cannot keep a descriptor");
  close(descriptor);
}

/// Returns when the network of `holder` has its way out.
void startSlirp(const std::string& program, pid_t holder) {
  std::array<int, 2> ready{};
  std::array<int, 2> lifeline{};
  must(pipe2(ready.data(), O_CLOEXEC), "cannot make a pipe");
  must(pipe2(lifeline.data(), O_CLOEXEC), "cannot make a pipe");
  if (must(fork(), "cannot fork") == 0) {
    keepAs(must(open("/dev/null", O_WRONLY), "cannot open /dev/null"), STDOUT_FILENO);
    execute({program, "--configure", "--disable-host-loopback", "--enable-seccomp", "--mtu=65520",
             "--ready-fd=" + std::to_string(dup(ready[1])), "--exit-fd=" + std::to_string(dup(lifeline[0])),
             std::to_string(holder), "tap0"});
  }
  close(ready[1]);
  char answer = 0;
  if (read(ready[0], &answer, 1) != 1)
    _exit(1);
  keepAs(lifeline[1], kLifeline);
}

}  // namespace

void isolateStage(Words& words) {
  // Leaves the keys of the login session behind.
  syscall(SYS_keyctl, KEYCTL_JOIN_SESSION_KEYRING, nullptr);
  if (words.take("--landlock"))
    forbidAbstractSockets();
  std::vector<std::string> hidden;
  while (words.take("--hide"))
    hidden.push_back(words.next());
  std::optional<Internet> internet;
  if (words.take("--internet"))
    internet = Internet{words.next(), words.next(), words.next(), words.next()};

  const NamespaceHolder holder([&] {
    makeNamespaces();
    if (internet) {
      loadFilter(*internet);
      // A machine without this file has no name server to forward to.
      if (access("/etc/resolv.conf", F_OK) == 0)
        must(mount(internet->resolvConf.c_str(), "/etc/resolv.conf", nullptr, MS_BIND, nullptr), "cannot set up DNS");
    }
    for (const std::string& folder : hidden)
      must(mount("tmpfs", folder.c_str(), "tmpfs", MS_RDONLY, nullptr), "cannot hide " + folder);
  });
  if (internet)
    startSlirp(internet->slirp4netns, holder.pid());
  keepAs(holder.openNamespace("user"), kUserNamespace);
  keepAs(holder.openNamespace("mnt"), kMountNamespace);
  keepAs(holder.openNamespace("net"), kNetworkNamespace);
}

}  // namespace nestri::sandbox
