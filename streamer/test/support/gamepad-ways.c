// SPDX-License-Identifier: Apache-2.0
// Reaches an input device in the ways that games do, and prints what each way finds.
//
//   files NODE        the functions of libc
//   read NODE         one read(), after a line on standard input
//   udev SUBSYSTEM    lists its devices, then prints its hot-plug events. With -DLINKED, without dlopen()
//   announce SUBSYSTEM DEVPATH   plays udevd; only in a network namespace of the test

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <glob.h>
#include <libudev.h>
#include <limits.h>
#include <linux/input.h>
#include <linux/netlink.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#ifdef LINKED
#define UDEV(name) udev_##name
#else
#define UDEV(name) ((__typeof__(&udev_##name))dlsym(dlopen("libudev.so.1", RTLD_NOW), "udev_" #name))
#endif

static void report(const char* way, const char* found) {
  printf("%s: %s\n", way, found == NULL ? "-" : found);
}

static void reportName(const char* way, int descriptor) {
  char name[64];
  report(way, ioctl(descriptor, EVIOCGNAME(sizeof name), name) > 0 ? name : descriptor < 0 ? NULL : "no gamepad");
}

static void reportDevice(const char* way, int result, unsigned mode, dev_t number) {
  char text[32];
  snprintf(text, sizeof text, "%s %u:%u", S_ISCHR(mode) ? "device" : "file", major(number), minor(number));
  report(way, result == 0 ? text : NULL);
}

static void reportLine(const char* way, const char* format, const char* node) {
  char path[PATH_MAX], line[128] = "";
  snprintf(path, sizeof path, format, node);
  FILE* file = fopen(path, "r");
  report(way, file != NULL && fscanf(file, "%127[^\n]", line) == 1 ? line : NULL);
}

static void tryStatus(const char* path, int folder, const char* node) {
  struct stat status = {0};
  struct statx extended = {0};
  int result = stat(path, &status);
  reportDevice("stat", result, status.st_mode, status.st_rdev);
  result = lstat(path, &status);
  reportDevice("lstat", result, status.st_mode, status.st_rdev);
  result = fstat(open(path, O_RDONLY), &status);
  reportDevice("fstat", result, status.st_mode, status.st_rdev);
  result = fstatat(AT_FDCWD, path, &status, 0);
  reportDevice("fstatat", result, status.st_mode, status.st_rdev);
  result = fstatat(folder, node, &status, AT_SYMLINK_NOFOLLOW);
  reportDevice("fstatat in the folder", result, status.st_mode, status.st_rdev);
  result = statx(AT_FDCWD, path, 0, STATX_TYPE, &extended);
  reportDevice("statx", result, extended.stx_mode, makedev(extended.stx_rdev_major, extended.stx_rdev_minor));
}

static void tryFiles(const char* node) {
  char path[PATH_MAX], other[PATH_MAX];
  snprintf(path, sizeof path, "/dev/input/%s", node);
  const int folder = open("/dev/input", O_RDONLY | O_DIRECTORY);
  reportName("open", open(path, O_RDWR));
  reportName("openat in the folder", openat(folder, node, O_RDWR));
  snprintf(other, sizeof other, "/dev//./input//%s", node);
  reportName("open with extra slashes", open(other, O_RDWR));
  FILE* file = fopen(path, "rb");
  reportName("fopen", file == NULL ? -1 : fileno(file));
  tryStatus(path, folder, node);
  report("access", access(path, R_OK) == 0 ? path : NULL);
  report("faccessat", faccessat(AT_FDCWD, path, R_OK, 0) == 0 ? path : NULL);
  report("realpath", realpath(path, other));
  glob_t found;
  snprintf(other, sizeof other, "/dev/input/[e]*%s", node + strlen("event"));
  report("glob", glob(other, 0, NULL, &found) == 0 ? found.gl_pathv[0] : NULL);
  const char* listed = NULL;
  DIR* entries = opendir("/dev/input");
  for (struct dirent* entry; entries != NULL && (entry = readdir(entries)) != NULL;)
    listed = strcmp(entry->d_name, node) == 0 && entry->d_type == DT_CHR ? path : listed;
  report("readdir", listed);
  snprintf(other, sizeof other, "/sys/class/input/%s", node);
  report("realpath in sysfs", realpath(other, NULL));
  reportLine("name in sysfs", "/sys/class/input/%s/device/name", node);
  reportLine("number in sysfs", "/sys/class/input/%s/dev", node);
  reportLine("procfs", "/proc/bus/input/devices", "");
}

static void readOnce(const char* node) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "/dev/input/%s", node);
  const int gamepad = open(path, O_RDONLY);
  // Events of js0 have 8 bytes.
  const ssize_t size = node[0] == 'j' ? 8 : sizeof(struct input_event);
  struct input_event events[64];
  puts("open");
  for (int room; scanf("%d", &room) == 1;)
    printf("%zd of %d\n", read(gamepad, events, room * size) / size, room);
}

static void describe(const char* action, struct udev_device* device) {
  const char* node = UDEV(device_get_devnode)(device);
  const char* isJoystick = UDEV(device_get_property_value)(device, "ID_INPUT_JOYSTICK");
  struct udev_device* parent = UDEV(device_get_parent_with_subsystem_devtype)(device, "input", NULL);
  printf("%s %s", action, node == NULL ? UDEV(device_get_sysname)(device) : node);
  if (isJoystick != NULL && UDEV(device_get_is_initialized)(device))
    printf(" joystick");
  if (parent != NULL && strcmp(action, "remove") != 0)
    printf(" %s", UDEV(device_get_sysattr_value)(parent, "id/vendor"));
  if (parent != NULL && strcmp(action, "found") == 0) {
    struct udev* udev = UDEV(device_get_udev)(device);
    struct udev_device* same = UDEV(device_new_from_devnum)(udev, 'c', UDEV(device_get_devnum)(device));
    printf(" %s", same == NULL ? "-" : UDEV(device_get_sysname)(same));
  }
  puts("");
}

static void watchUdev(const char* subsystem) {
  struct udev* udev = UDEV(new)();
  // Closed monitors must leave nothing behind.
  for (int i = 0; i < 100; i++)
    UDEV(monitor_unref)(UDEV(monitor_new_from_netlink)(udev, "udev"));
  struct udev_monitor* monitor = UDEV(monitor_new_from_netlink)(udev, "udev");
  if (strcmp(subsystem, "all") != 0)
    UDEV(monitor_filter_add_match_subsystem_devtype)(monitor, subsystem, NULL);
  UDEV(monitor_enable_receiving)(monitor);
  struct udev_enumerate* devices = UDEV(enumerate_new)(udev);
  UDEV(enumerate_add_match_subsystem)(devices, subsystem);
  UDEV(enumerate_scan_devices)(devices);
  struct udev_list_entry* entry = UDEV(enumerate_get_list_entry)(devices);
  for (; entry != NULL; entry = UDEV(list_entry_get_next)(entry))
    describe("found", UDEV(device_new_from_syspath)(udev, UDEV(list_entry_get_name)(entry)));
  puts("listening");
  for (struct pollfd ready = {UDEV(monitor_get_fd)(monitor), POLLIN, 0}; poll(&ready, 1, -1) > 0;) {
    struct udev_device* device = UDEV(monitor_receive_device)(monitor);
    if (device == NULL)
      puts("no event");
    else
      describe(UDEV(device_get_action)(device), device);
  }
}

static int announce(const char* subsystem, const char* devpath) {
  struct {
    char prefix[8];
    uint32_t magic, headerSize, offset, length, hashes[4];
    char properties[512];
  } message = {"libudev", htonl(0xfeedcafe), 40, 40};
  message.length =
      1 + sprintf(message.properties, "ACTION=add%cSEQNUM=1%cSUBSYSTEM=%s%cDEVPATH=%s", 0, 0, subsystem, 0, devpath);
  const struct sockaddr_nl everybody = {.nl_family = AF_NETLINK, .nl_groups = 2};
  const int udevd = socket(AF_NETLINK, SOCK_RAW, NETLINK_KOBJECT_UEVENT);
  return sendto(udevd, &message, 40 + message.length, 0, (const struct sockaddr*)&everybody, sizeof everybody) < 0;
}

int main(int count, char** words) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  if (count == 4 && strcmp(words[1], "announce") == 0)
    return announce(words[2], words[3]);
  if (count != 3)
    return 2;
  (strcmp(words[1], "files") == 0 ? tryFiles : strcmp(words[1], "read") == 0 ? readOnce : watchUdev)(words[2]);
  return 0;
}
