// SPDX-License-Identifier: Apache-2.0
// Mounts by descriptor, because another running game may replace a folder with a link at any moment.
#include "stages.h"

#include <fcntl.h>
#include <ftw.h>
#include <grp.h>
#include <linux/openat2.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

// glibc declares the new mount API only since 2.36, and then conflicts with the kernel's header.
#ifndef MOUNT_ATTR_IDMAP
#include <linux/mount.h>
#endif

#include <cerrno>
#include <cstdio>
#include <filesystem>

namespace nestri::sandbox {
namespace {

constexpr uid_t kNobody = 65534;
/// Exchanges root and nobody, and keeps the other users.
constexpr std::string_view kRootAsNobody = "0 65534 1\n1 1 65533\n65534 0 1\n";
constexpr std::string_view kSameUsers = "0 0 65535\n";
constexpr int kOpenFolders = 64;

enum class Access { readOnly, writable, own };

struct Source {
  std::string path;
  int descriptor;
  Access access;
};

int openWithoutLinks(const std::string& path) {
  const open_how how{.flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_NO_SYMLINKS};
  return must(syscall(SYS_openat2, AT_FDCWD, path.c_str(), &how, sizeof how), "cannot open " + path);
}

/// Creates the mount point if it is missing, and opens it.
int openTarget(const std::string& target, bool isFolder) {
  const std::filesystem::path whole = "./" + target;
  std::filesystem::path path = ".";
  for (const auto& name : std::filesystem::path(target)) {
    const int parent = openWithoutLinks(path);
    path /= name;
    if (isFolder || path != whole)
      mkdirat(parent, name.c_str(), 0755);
    else
      mknodat(parent, name.c_str(), S_IFREG | 0644, 0);
    close(parent);
  }
  return openWithoutLinks(target);
}

int makeUserNamespace(std::string_view map) {
  const NamespaceHolder holder([] { must(unshare(CLONE_NEWUSER), "cannot create a user namespace"); });
  writeFile(holder.file("uid_map"), map);
  writeFile(holder.file("gid_map"), map);
  return holder.openNamespace("user");
}

bool setAttributes(int tree, mount_attr attributes) {
  return syscall(SYS_mount_setattr, tree, "", AT_EMPTY_PATH | AT_RECURSIVE, &attributes, sizeof attributes) == 0;
}

/// For file systems without ID-mapped mounts. No game runs in the folder meanwhile.
void giveToNobody(const Source& source) {
  const auto change = [](const char* path, const struct stat* status, int /*type*/, FTW* /*place*/) {
    return status->st_uid == 0 ? lchown(path, kNobody, kNobody) : 0;
  };
  must(nftw((pathOf(source.descriptor) + "/.").c_str(), change, kOpenFolders, FTW_PHYS | FTW_MOUNT),
       "cannot give " + source.path + " to the user nobody");
}

/// For containers whose seccomp profile knows only mount(2). That cannot make the mounts below a folder read-only, so
/// they are not bound, and the kernel refuses a read-only folder that has some.
void bindWithOldCalls(const Source& source, int point, const std::string& target) {
  const bool isReadOnly = source.access == Access::readOnly;
  const std::string what = "cannot mount " + source.path;
  const unsigned long flags = isReadOnly ? MS_BIND : MS_BIND | MS_REC;
  must(mount(pathOf(source.descriptor).c_str(), pathOf(point).c_str(), nullptr, flags, nullptr), what);
  if (!isReadOnly)
    return;
  struct statvfs status {};
  must(fstatvfs(source.descriptor, &status), what);
  const unsigned long kept = MS_NOSUID | MS_NODEV | (status.f_flag & MS_NOEXEC);
  const std::string mounted = pathOf(openWithoutLinks(target));
  must(mount(nullptr, mounted.c_str(), nullptr, MS_BIND | MS_REMOUNT | MS_RDONLY | kept, nullptr), what);
}

/// @param idMap the user namespace of kRootAsNobody, or -1 for an ordinary user
void bindSource(const Source& source, const std::string& target, int idMap) {
  const std::string what = "cannot mount " + source.path;
  struct stat status {};
  must(fstat(source.descriptor, &status), what);
  const int point = openTarget(target, S_ISDIR(status.st_mode));
  const int tree = static_cast<int>(
      syscall(SYS_open_tree, source.descriptor, "", OPEN_TREE_CLONE | O_CLOEXEC | AT_EMPTY_PATH | AT_RECURSIVE));
  const bool isMapped = idMap >= 0 && tree >= 0 && status.st_uid != kNobody &&
                        setAttributes(tree, {.attr_set = MOUNT_ATTR_IDMAP, .userns_fd = static_cast<unsigned>(idMap)});
  if (idMap >= 0 && !isMapped && source.access == Access::own)
    giveToNobody(source);
  if (tree < 0)
    return bindWithOldCalls(source, point, target);
  if (source.access == Access::readOnly && !setAttributes(tree, {.attr_set = MOUNT_ATTR_RDONLY}))
    die(what);
  must(syscall(SYS_move_mount, tree, "", point, "", MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH), what);
}

struct Layer {
  std::string lower;
  std::string upper;
  std::string work;
  std::string target;
};

void mountLayer(const Layer& layer) {
  const auto& [lower, upper, work, target] = layer;
  const std::string point = pathOf(openTarget(target, true));
  // With an index, the kernel would refuse the layer after the game's folder was moved or restored.
  const std::string options =
      "userxattr,index=off,lowerdir=" + lower + ",upperdir=" + pathOf(openWithoutLinks(upper)) + ",workdir=" + work;
  if (mount("overlay", point.c_str(), "overlay", MS_NOSUID | MS_NODEV, options.c_str()) == 0)
    return;
  dprintf(STDOUT_FILENO, "no-layer %s\n", target.c_str());
  must(mount(lower.c_str(), point.c_str(), nullptr, MS_BIND | MS_REC, nullptr), "cannot mount the game's folder");
}

void mountTmpfs(unsigned long bytes, const std::string& path) {
  const std::string options = bytes == 0 ? "mode=1777" : "mode=1777,size=" + std::to_string(bytes);
  must(mount("tmpfs", path.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, options.c_str()), "cannot mount a tmpfs");
}

/// Sources are opened while the options are read, because the new /tmp may cover them.
std::vector<std::function<void()>> readMounts(Words& words, int idMap) {
  std::vector<std::function<void()>> mounts;
  const auto addBind = [&](Access access) {
    const std::string path = words.next();
    const Source source{path, openWithoutLinks(path), access};
    mounts.emplace_back([source, idMap, target = words.next()] { bindSource(source, target, idMap); });
  };
  for (;;) {
    if (words.take("--read-only")) {
      addBind(Access::readOnly);
    } else if (words.take("--writable")) {
      addBind(Access::writable);
    } else if (words.take("--own")) {
      addBind(Access::own);
    } else if (words.take("--layer")) {
      const Layer layer{words.next(), words.next(), words.next(), words.next()};
      mounts.emplace_back([layer] { mountLayer(layer); });
    } else if (words.take("--tmpfs")) {
      const unsigned long bytes = words.number();
      mounts.emplace_back([bytes, target = words.next()] { mountTmpfs(bytes, pathOf(openTarget(target, true))); });
    } else if (words.take("--file")) {
      const std::string text = words.next();
      mounts.emplace_back([text, target = words.next()] { writeFile(target, text); });
    } else {
      return mounts;
    }
  }
}

}  // namespace

void mountStage(Words& words) {
  const bool asNobody = words.take("--as-nobody");
  std::vector<gid_t> groups;
  while (words.take("--group"))
    groups.push_back(static_cast<gid_t>(words.number()));
  // Root in a container may mount only in a user namespace.
  if (asNobody && unshare(CLONE_NEWNS) != 0)
    must(setns(makeUserNamespace(kSameUsers), CLONE_NEWUSER), "cannot enter a user namespace");
  must(unshare(CLONE_NEWNS), "cannot create a mount namespace");
  must(mount(nullptr, "/", nullptr, MS_SLAVE | MS_REC, nullptr), "cannot separate the mounts from the host's");

  const auto mounts = readMounts(words, asNobody ? makeUserNamespace(kRootAsNobody) : -1);
  mountTmpfs(0, "/tmp");
  must(chdir("/tmp"), "cannot enter /tmp");
  const mode_t mask = umask(022);
  for (const auto& apply : mounts)
    apply();
  umask(mask);

  must(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0), "cannot drop capabilities");
  if (!asNobody)
    return;
  must(setgroups(groups.size(), groups.data()), "cannot set groups");
  must(setresgid(kNobody, kNobody, kNobody), "cannot become the user nobody");
  must(setresuid(kNobody, kNobody, kNobody), "cannot become the user nobody");
}

}  // namespace nestri::sandbox
