// SPDX-License-Identifier: Apache-2.0
// Creates gamepads through /dev/uinput, or reads one, as the lines of its input say. Each line gets the reply "= RESULT".
// In between, it prints the events of the node that it has opened, and the force feedback for its last gamepad.

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <linux/uinput.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

/// The strength of the one effect that its gamepads refuse.
#define REFUSED 13

static int uinput = -1, node = -1;

static int emit(int to, int type, int code, int value) {
  struct input_event event = {.type = type, .code = code, .value = value};
  return write(to, &event, sizeof event) == sizeof event ? 0 : -1;
}

/// Returns the number of its event node. `style` is legacy, setup, keyboard, mouse or backwards.
static int create(const char *style, const char *name) {
  unsigned version = 0;
  uinput = open("/dev/uinput", O_RDWR | O_NONBLOCK);
  if (uinput < 0 || ioctl(uinput, UI_GET_VERSION, &version) < 0 || version != 5) return -1;
  ioctl(uinput, UI_SET_EVBIT, EV_KEY), ioctl(uinput, UI_SET_EVBIT, EV_ABS), ioctl(uinput, UI_SET_EVBIT, EV_FF);
  ioctl(uinput, UI_SET_KEYBIT, BTN_A), ioctl(uinput, UI_SET_KEYBIT, BTN_START), ioctl(uinput, UI_SET_FFBIT, FF_RUMBLE);
  ioctl(uinput, UI_SET_ABSBIT, ABS_X), ioctl(uinput, UI_SET_ABSBIT, ABS_Y), ioctl(uinput, UI_SET_ABSBIT, ABS_Z);
  ioctl(uinput, UI_SET_PHYS, "remapper/0");
  if (!strcmp(style, "keyboard")) ioctl(uinput, UI_SET_KEYBIT, KEY_A);
  if (!strcmp(style, "mouse")) ioctl(uinput, UI_SET_EVBIT, EV_REL), ioctl(uinput, UI_SET_RELBIT, REL_X);
  struct input_id id = {BUS_USB, 0x28de, 0x11ff, 1};
  if (!strcmp(style, "setup")) {
    struct uinput_setup setup = {.id = id, .ff_effects_max = 2};
    struct uinput_abs_setup axis = {ABS_X, {.minimum = -500, .maximum = 500}};
    strncpy(setup.name, name, sizeof setup.name);
    if (ioctl(uinput, UI_DEV_SETUP, &setup) < 0 || ioctl(uinput, UI_ABS_SETUP, &axis) < 0) return -1;
  } else {
    struct uinput_user_dev setup = {.id = id, .ff_effects_max = 2, .absmin = {-500}, .absmax = {500, 0, 255}};
    if (!strcmp(style, "backwards")) setup.absmin[0] = 501;
    strncpy(setup.name, name, sizeof setup.name);
    if (write(uinput, &setup, sizeof setup) != sizeof setup) return -1;
  }
  char sysname[16], pattern[64];
  if (ioctl(uinput, UI_DEV_CREATE) < 0 || ioctl(uinput, UI_GET_SYSNAME(sizeof sysname), sysname) < 0) return -1;
  glob_t found;
  sprintf(pattern, "/sys/devices/virtual/input/%s/event*", sysname);
  return glob(pattern, 0, NULL, &found) == 0 ? atoi(strrchr(found.gl_pathv[0], 't') + 1) : -1;
}

static int openNode(const char *name) {
  char path[64], text[128] = "";
  struct input_id id;
  struct input_absinfo x;
  sprintf(path, "/dev/input/%s", name);
  node = open(path, O_RDWR | O_NONBLOCK);
  if (node < 0 || ioctl(node, EVIOCGNAME(sizeof text), text) < 0) return -1;
  ioctl(node, EVIOCGID, &id), ioctl(node, EVIOCGABS(ABS_X), &x);
  printf("%s %04x:%04x x=%d in %d..%d\n", text, id.vendor, id.product, x.value, x.minimum, x.maximum);
  return 0;
}

static int upload(int id, int strong) {
  struct ff_effect effect = {.type = FF_RUMBLE, .id = id, .replay.length = 300, .u.rumble = {strong, 7}};
  return ioctl(node, EVIOCSFF, &effect) < 0 ? -1 : effect.id;
}

/// Moves the stick `count` times without a pause, and last to 499.
static int burst(int count) {
  while (count-- > 0) {
    if (emit(uinput, EV_ABS, ABS_X, 499 - count % 2) < 0 || emit(uinput, EV_SYN, SYN_REPORT, 0) < 0) return -1;
  }
  return 0;
}

/// Random writes and requests, on /dev/uinput and on the node.
static int noise(int seed) {
  srand(seed);
  for (int round = 0; round < 1000; round++) {
    unsigned char bytes[2048] = {0};
    int to = rand() % 4 ? uinput : node, sizes[] = {12, sizeof(struct input_event), 1116, 1 + rand() % 2047};
    for (size_t at = 0; at < sizeof bytes - 1; at++) bytes[at] = rand() % 3 ? rand() % 4 : rand();
    // From 3 to 110: all of the set-up, without UI_DEV_DESTROY.
    if (rand() % 2) ioctl(to, _IOC(_IOC_WRITE, 'U', 3 + rand() % 108, 4), bytes);
    else if (write(to, bytes, sizes[rand() % 4]) < 0) return -1;
  }
  return 0;
}

static int run(char *line) {
  char *word = strsep(&line, " \n"), *first = strsep(&line, " \n"), *rest = line ? strsep(&line, "\n") : "";
  int a = atoi(first), b = atoi(rest);
  if (!strcmp(word, "create")) return create(first, rest);
  if (!strcmp(word, "key")) return emit(uinput, EV_KEY, a, b) | emit(uinput, EV_SYN, SYN_REPORT, 0);
  if (!strcmp(word, "axis")) return emit(uinput, EV_ABS, a, b) | emit(uinput, EV_SYN, SYN_REPORT, 0);
  if (!strcmp(word, "burst")) return burst(a);
  if (!strcmp(word, "noise")) return noise(a);
  if (!strcmp(word, "destroy")) return ioctl(uinput, UI_DEV_DESTROY);
  if (!strcmp(word, "close")) return a = close(uinput), uinput = -1, a;
  if (!strcmp(word, "open")) return openNode(first);
  if (!strcmp(word, "grab")) return ioctl(node, EVIOCGRAB, a);
  if (!strcmp(word, "upload")) return upload(a, b);
  if (!strcmp(word, "play")) return emit(node, EV_FF, a, b);
  if (!strcmp(word, "erase")) return ioctl(node, EVIOCRMFF, a);
  abort();
}

static void answerFeedback(void) {
  struct input_event event;
  if (read(uinput, &event, sizeof event) != sizeof event) {
    uinput = -1;
  } else if (event.type == EV_FF) {
    printf("play %d %d\n", event.code, event.value);
  } else if (event.code == UI_FF_UPLOAD) {
    struct uinput_ff_upload up = {.request_id = event.value};
    ioctl(uinput, UI_BEGIN_FF_UPLOAD, &up);
    struct ff_rumble_effect *motors = &up.effect.u.rumble;
    printf("upload %d: %d %d for %d ms, was %d\n", up.effect.id, motors->strong_magnitude, motors->weak_magnitude,
           up.effect.replay.length, up.old.u.rumble.strong_magnitude);
    up.retval = motors->strong_magnitude == REFUSED ? -ERANGE : 0;
    ioctl(uinput, UI_END_FF_UPLOAD, &up);
  } else {
    struct uinput_ff_erase erase = {.request_id = event.value};
    ioctl(uinput, UI_BEGIN_FF_ERASE, &erase);
    printf("erase %d\n", erase.effect_id);
    ioctl(uinput, UI_END_FF_ERASE, &erase);
  }
}

static void printEvent(void) {
  struct input_event event;
  if (read(node, &event, sizeof event) == sizeof event) {
    if (event.type != EV_SYN || event.code != SYN_REPORT) printf("event %d %d %d\n", event.type, event.code, event.value);
  } else {
    printf("gone: %s\n", strerrorname_np(errno));
    node = -1;
  }
}

int main(void) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  setvbuf(stdin, NULL, _IONBF, 0);
  for (char line[256];;) {
    struct pollfd waiting[] = {{uinput, POLLIN}, {node, POLLIN}, {0, POLLIN}};
    poll(waiting, 3, -1);
    if (waiting[0].revents) answerFeedback();
    else if (waiting[1].revents) printEvent();
    else if (!fgets(line, sizeof line, stdin)) return 0;
    else {
      int result = run(line);
      if (result < 0) printf("= %s\n", strerrorname_np(errno));
      else printf("= %d\n", result);
    }
  }
}
