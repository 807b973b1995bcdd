// SPDX-License-Identifier: Apache-2.0
// Waits for the first gamepad in /dev/input and in sysfs. Prints its own word size, the gamepad's name and its button events.

#include <fcntl.h>
#include <linux/input.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

int main(void) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  int gamepad;
  while ((gamepad = open("/dev/input/event0", O_RDONLY)) < 0) usleep(100000);
  char name[64] = "";
  if (ioctl(gamepad, EVIOCGNAME(sizeof name), name) < 0) perror("EVIOCGNAME");
  while (access("/sys/class/input/event0/device/name", R_OK) < 0) usleep(100000);
  printf("%zu bits: %s\n", 8 * sizeof(long), name);
  struct input_event event;
  while (read(gamepad, &event, sizeof event) == sizeof event) {
    if (event.type == EV_KEY) printf("button %#x: %d\n", event.code, event.value);
  }
  return 1;
}
