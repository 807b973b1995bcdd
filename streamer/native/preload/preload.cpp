// SPDX-License-Identifier: Apache-2.0
// Loaded into games (LD_PRELOAD) so that they find the players' gamepads without privileges. It redirects /dev/input to
// the folder NESTRI_PADS, in which the runner creates a socket for each device node, and makes those sockets look like
// devices. Directory listings and hotplug notifications work there unchanged. Uses neither exceptions nor the C++
// standard library, so it loads into any program, including old and 32-bit ones.

#include "answers.h"

#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/joystick.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#define EXPORT extern "C" __attribute__((visibility("default")))
/// The function that would have been called without this library.
#define NEXT(name)                                                                                                     \
  ([] {                                                                                                                \
    static void* found = nullptr;                                                                                      \
    if (found == nullptr)                                                                                              \
      found = dlsym(RTLD_NEXT, #name);                                                                                 \
    return reinterpret_cast<decltype(&::name)>(found);                                                                 \
  }())

using namespace nestri::gamepads;

namespace {

constexpr char kDevices[] = "/dev/input";
constexpr size_t kDevicesLength = sizeof(kDevices) - 1;

char folder[sizeof(sockaddr_un::sun_path)];
size_t folderLength = 0;

/// Early: a game may clear its environment.
__attribute__((constructor)) void begin() {
  const char* given = getenv("NESTRI_PADS");
  if (given == nullptr || strlen(given) >= sizeof(folder))
    return;
  strcpy(folder, given);
  folderLength = strlen(folder);
}

/// Where a path of a game leads; the same one where it is not about input devices.
class Place {
 public:
  explicit Place(const char* given) : path_(given) {
    if (folderLength == 0 || given == nullptr || strncmp(given, kDevices, kDevicesLength) != 0)
      return;
    const char* rest = given + kDevicesLength;
    if ((*rest != '\0' && *rest != '/') || folderLength + strlen(rest) >= sizeof(buffer_))
      return;
    strcpy(buffer_, folder);
    strcpy(buffer_ + folderLength, rest);
    path_ = buffer_;
  }
  [[nodiscard]] const char* path() const { return path_; }
  [[nodiscard]] bool isOurs() const { return path_ == buffer_; }

 private:
  const char* path_;
  char buffer_[PATH_MAX];
};

/// The pad's node by that path in our folder.
Node nodeAt(const char* path) {
  const char* name = strrchr(path, '/');
  Node node{.folder = folder};
  if (name == nullptr)
    return node;
  ++name;
  node.isOld = strncmp(name, "js", 2) == 0;
  if (!node.isOld && strncmp(name, "event", 5) != 0)
    return node;
  const char* digits = name + (node.isOld ? 2 : 5);
  char* end = nullptr;
  const long number = strtol(digits, &end, 10);
  if (end != digits && *end == '\0' && number >= 0 && number < kMaxGamepads)
    node.number = static_cast<int>(number);
  return node;
}

/// The pad behind a descriptor. The socket itself is asked, so that copies and inherited ones are known as well.
Node nodeOf(int descriptor) {
  sockaddr_un peer{};
  socklen_t length = sizeof(peer);
  if (folderLength == 0 || getpeername(descriptor, reinterpret_cast<sockaddr*>(&peer), &length) != 0)
    return {};
  if (peer.sun_family != AF_UNIX || length <= offsetof(sockaddr_un, sun_path) ||
      strncmp(peer.sun_path, folder, folderLength) != 0 || peer.sun_path[folderLength] != '/')
    return {};
  return nodeAt(peer.sun_path);
}

int connectTo(const char* path, int flags) {
  const int descriptor = socket(AF_UNIX, SOCK_SEQPACKET | ((flags & O_CLOEXEC) != 0 ? SOCK_CLOEXEC : 0), 0);
  if (descriptor < 0)
    return -1;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  strncpy(address.sun_path, path, sizeof(address.sun_path) - 1);
  const Request greeting{Request::greeting, sizeof(input_event), 0, 0, 0, 0, 0};
  if (connect(descriptor, reinterpret_cast<sockaddr*>(&address), sizeof(address)) != 0 ||
      !nestri::gamepads::send(descriptor, greeting)) {
    close(descriptor);
    errno = ENODEV;
    return -1;
  }
  if ((flags & O_NONBLOCK) != 0)
    fcntl(descriptor, F_SETFL, O_NONBLOCK);
  return descriptor;
}

/// Opens a pad's node, or has `real` open what is none.
template <typename Open>
int openAt(const char* path, int flags, Open real) {
  const Place place(path);
  char target = 0;
  // A link leads to a pad that the kernel has made for the room.
  if (place.isOurs() && nodeAt(place.path()).number >= 0 && readlink(place.path(), &target, 1) < 0) {
    if (access(place.path(), F_OK) == 0)
      return connectTo(place.path(), flags);
    errno = ENOENT;
    return -1;
  }
  return real(place.path());
}

/// Makes the status of a pad's socket that of a device.
template <typename Status>
int asDevice(int result, Node node, Status* status) {
  if (result == 0 && node.number >= 0 && S_ISSOCK(status->st_mode)) {
    status->st_mode = S_IFCHR | 0660;
    status->st_rdev = makedev(kMajor, static_cast<unsigned>(node.number) + (node.isOld ? 0 : kFirstEventMinor));
  }
  return result;
}

template <typename Status, typename Stat>
int statAt(const char* path, Status* status, Stat real) {
  const Place place(path);
  const int result = real(place.path());
  return place.isOurs() ? asDevice(result, nodeAt(place.path()), status) : result;
}

template <typename Status>
int statOf(int result, int descriptor, Status* status) {
  return result == 0 && S_ISSOCK(status->st_mode) ? asDevice(result, nodeOf(descriptor), status) : result;
}

/// A device that was unplugged says so; a socket only ends.
ssize_t ended(ssize_t result, int descriptor, size_t wanted) {
  return result == 0 && wanted > 0 && nodeOf(descriptor).number >= 0 ? refuse(ENODEV) : result;
}

}  // namespace

// The functions of libc by which programs come to a device. Names with `64` and `__` are those that the same calls have
// in programs that were built for large files, with checks, or long ago.

#define OPEN(name)                                                                                                     \
  EXPORT int name(const char* path, int flags, ...) {                                                                  \
    va_list more;                                                                                                      \
    va_start(more, flags);                                                                                             \
    const int mode = (flags & (O_CREAT | O_TMPFILE)) != 0 ? va_arg(more, int) : 0;                                     \
    va_end(more);                                                                                                      \
    return openAt(path, flags, [&](const char* there) { return NEXT(name)(there, flags, mode); });                     \
  }
#define OPENAT(name)                                                                                                   \
  EXPORT int name(int folderAt, const char* path, int flags, ...) {                                                    \
    va_list more;                                                                                                      \
    va_start(more, flags);                                                                                             \
    const int mode = (flags & (O_CREAT | O_TMPFILE)) != 0 ? va_arg(more, int) : 0;                                     \
    va_end(more);                                                                                                      \
    return openAt(path, flags, [&](const char* there) { return NEXT(name)(folderAt, there, flags, mode); });           \
  }
#define OPEN_CHECKED(name)                                                                                             \
  EXPORT int name(const char* path, int flags) {                                                                       \
    return openAt(path, flags, [&](const char* there) { return NEXT(name)(there, flags); });                           \
  }
#define STAT(name, status)                                                                                             \
  EXPORT int name(const char* path, struct status* to) noexcept {                                                      \
    return statAt(path, to, [&](const char* there) { return NEXT(name)(there, to); });                                 \
  }
#define FSTAT(name, status)                                                                                            \
  EXPORT int name(int descriptor, struct status* to) noexcept {                                                        \
    return statOf(NEXT(name)(descriptor, to), descriptor, to);                                                         \
  }
#define XSTAT(name, status)                                                                                            \
  EXPORT int name(int version, const char* path, struct status* to) noexcept {                                         \
    return statAt(path, to, [&](const char* there) { return NEXT(name)(version, there, to); });                        \
  }
#define FXSTAT(name, status)                                                                                           \
  EXPORT int name(int version, int descriptor, struct status* to) noexcept {                                           \
    return statOf(NEXT(name)(version, descriptor, to), descriptor, to);                                                \
  }
#define SCANDIR(name, entry)                                                                                           \
  EXPORT int name(const char* path, struct entry*** list, int (*filter)(const struct entry*),                          \
                  int (*compare)(const struct entry**, const struct entry**)) {                                        \
    return NEXT(name)(Place(path).path(), list, filter, compare);                                                      \
  }

extern "C" {
// No header declares these any more.
int __open_2(const char*, int);
int __open64_2(const char*, int);
int __xstat(int, const char*, struct stat*) noexcept;
int __xstat64(int, const char*, struct stat64*) noexcept;
int __lxstat(int, const char*, struct stat*) noexcept;
int __lxstat64(int, const char*, struct stat64*) noexcept;
int __fxstat(int, int, struct stat*) noexcept;
int __fxstat64(int, int, struct stat64*) noexcept;
ssize_t __read_chk(int, void*, size_t, size_t);
int inotify_add_watch(int, const char*, uint32_t) noexcept;
}

OPEN(open)
OPEN(open64)
OPENAT(openat)
OPENAT(openat64)
OPEN_CHECKED(__open_2)
OPEN_CHECKED(__open64_2)
STAT(stat, stat)
STAT(stat64, stat64)
STAT(lstat, stat)
STAT(lstat64, stat64)
FSTAT(fstat, stat)
FSTAT(fstat64, stat64)
XSTAT(__xstat, stat)
XSTAT(__xstat64, stat64)
XSTAT(__lxstat, stat)
XSTAT(__lxstat64, stat64)
FXSTAT(__fxstat, stat)
FXSTAT(__fxstat64, stat64)
SCANDIR(scandir, dirent)
SCANDIR(scandir64, dirent64)

EXPORT int access(const char* path, int mode) noexcept {
  return NEXT(access)(Place(path).path(), mode);
}

EXPORT DIR* opendir(const char* path) {
  return NEXT(opendir)(Place(path).path());
}

EXPORT int inotify_add_watch(int descriptor, const char* path, uint32_t mask) noexcept {
  return NEXT(inotify_add_watch)(descriptor, Place(path).path(), mask);
}

EXPORT int ioctl(int descriptor, unsigned long request, ...) noexcept {
  va_list more;
  va_start(more, request);
  void* argument = va_arg(more, void*);
  va_end(more);
  if (_IOC_TYPE(request) == 'E' || _IOC_TYPE(request) == 'j') {
    if (const Node node = nodeOf(descriptor); node.number >= 0)
      return control(descriptor, node, request, argument);
  }
  return NEXT(ioctl)(descriptor, request, argument);
}

EXPORT ssize_t read(int descriptor, void* to, size_t wanted) {
  return ended(NEXT(read)(descriptor, to, wanted), descriptor, wanted);
}

EXPORT ssize_t __read_chk(int descriptor, void* to, size_t wanted, size_t room) {
  return ended(NEXT(__read_chk)(descriptor, to, wanted, room), descriptor, wanted);
}
