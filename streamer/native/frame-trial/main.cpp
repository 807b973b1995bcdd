// SPDX-License-Identifier: Apache-2.0
// nestri-frame-trial opengl|egl|vulkan: draws into a window on DISPLAY as a game does, and prints the renderer's name
// once the X server has those pixels. With `play`, it is the game of the doctor's room, and with `play quick` that of
// the trial of direct frames.
#include "window.h"

#include <string.h>

int main(int count, char** arguments) {
  const char* mode = count > 1 ? arguments[1] : "";
  const Pattern pattern(count > 2 && strcmp(arguments[2], "quick") == 0);
  if (strcmp(mode, "opengl") == 0)
    tryOpenGl();
  if (strcmp(mode, "egl") == 0)
    tryEgl();
  if (strcmp(mode, "vulkan") == 0)
    tryVulkan();
  if (strcmp(mode, "play") == 0)
    playOpenGl(pattern);
  if (strcmp(mode, "play-vulkan") == 0)
    playVulkan(pattern);
  fail("usage: nestri-frame-trial opengl|egl|vulkan|play|play-vulkan [quick]", "", 2);
}
