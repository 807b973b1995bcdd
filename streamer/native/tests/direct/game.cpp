// SPDX-License-Identifier: Apache-2.0
// A GLX game for the tests of direct frames: direct-game WIDTH HEIGHT. It draws scene.h with each frame's number, and
// swaps in an unusual OpenGL state, which it checks afterwards. It prints one line for each of these signals:
//   SIGUSR1  stops drawing, as behind a modal dialog, and prints the last frame's number. The next one continues
//   SIGUSR2  prints whether the front buffer has the last frame
//   SIGHUP   writes random bytes all over the shared memory
//   SIGTERM  closes the display and starts again, as after a change of video settings
#define GL_GLEXT_PROTOTYPES
#include "scene.h"

#include <GL/gl.h>
#include <GL/glx.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <random>
#include <string>

namespace {

using namespace nestri::test;

volatile std::sig_atomic_t lastSignal = 0;
unsigned frame = 0;

void say(const std::string& line) {
  dprintf(STDOUT_FILENO, "%s\n", line.c_str());
}

void draw(int widthPx, int heightPx) {
  glBindFramebuffer(GL_FRAMEBUFFER, 0);
  glColorMask(GL_TRUE, GL_TRUE, GL_TRUE, GL_TRUE);
  // Mesa follows a window's size at this call.
  glViewport(0, 0, widthPx, heightPx);
  for (const SceneBox& box : sceneOf(frame, widthPx, heightPx)) {
    glScissor(box.x, heightPx - box.y - box.heightPx, box.widthPx, box.heightPx);
    const auto level = [&](int shift) { return static_cast<float>(box.rgb >> shift & 0xFF) / 0xFF; };
    glClearColor(level(16), level(8), level(0), 1);
    glClear(GL_COLOR_BUFFER_BIT);
  }
}

auto stateNow() {
  const std::array<GLenum, 7> names{GL_FRAMEBUFFER_BINDING, GL_TEXTURE_BINDING_2D, GL_CURRENT_PROGRAM, GL_DITHER,
                                    GL_PACK_ROW_LENGTH,     GL_VIEWPORT,           GL_COLOR_WRITEMASK};
  std::array<std::array<GLint, 4>, names.size() + 1> values{};
  for (size_t at = 0; at < names.size(); ++at)
    glGetIntegerv(names[at], values[at].data());
  values.back() = {glIsTexture(2), glIsFramebuffer(2), glIsProgram(1)};
  return std::pair(values, glXGetCurrentContext());
}

void swapInUnusualState(Display* display, Window window, GLuint framebuffer) {
  glBindFramebuffer(GL_FRAMEBUFFER, framebuffer);
  // Old games choose the names of their textures themselves.
  glBindTexture(GL_TEXTURE_2D, 1);
  glPixelStorei(GL_PACK_ROW_LENGTH, 7);
  glColorMask(GL_FALSE, GL_TRUE, GL_FALSE, GL_FALSE);
  const auto before = stateNow();
  glEnable(GL_TRIANGLES);
  glXSwapBuffers(display, window);
  if (glGetError() != GL_INVALID_ENUM || glGetError() != GL_NO_ERROR || stateNow() != before) {
    say("the swap has changed the state");
    std::_Exit(1);
  }
}

bool frontHasFrame(int widthPx, int heightPx) {
  glBindFramebuffer(GL_FRAMEBUFFER, 0);
  glReadBuffer(GL_FRONT);
  const unsigned read = numberIn(widthPx, [&](int x) {
    std::array<uint8_t, 4> pixel{};
    glReadPixels(x, heightPx - 1, 1, 1, GL_RGBA, GL_UNSIGNED_BYTE, pixel.data());
    return pixel[1];
  });
  glReadBuffer(GL_BACK);
  return read == frame;
}

bool corruptSharedMemory() {
  std::mt19937 random(frame);
  std::ifstream maps("/proc/self/maps");
  for (std::string line; std::getline(maps, line);) {
    void* first = nullptr;
    void* end = nullptr;
    if (line.contains("nestri-direct-frames") && std::sscanf(line.c_str(), "%p-%p", &first, &end) == 2) {
      std::generate(static_cast<uint32_t*>(first), static_cast<uint32_t*>(end), std::ref(random));
      return true;
    }
  }
  return false;
}

/// False if the video must restart.
bool obeySignal(int widthPx, int heightPx) {
  const int signal = lastSignal;
  if (signal == 0)
    return true;
  lastSignal = 0;
  if (signal == SIGUSR2)
    say(frontHasFrame(widthPx, heightPx) ? "the front buffer is right" : "the front buffer is stale");
  if (signal == SIGHUP)
    say(corruptSharedMemory() ? "corrupted" : "no shared memory");
  if (signal == SIGUSR1) {
    say(std::to_string(frame));
    while (lastSignal != SIGUSR1)
      usleep(5'000);
    lastSignal = 0;
    say("continues");
  }
  return signal != SIGTERM;
}

void play(unsigned widthPx, unsigned heightPx) {
  Display* display = XOpenDisplay(nullptr);
  std::array attributes{GLX_RGBA, GLX_DOUBLEBUFFER, GLX_RED_SIZE, 8, 0};
  XVisualInfo* visual = glXChooseVisual(display, 0, attributes.data());
  Window root = DefaultRootWindow(display);
  XSetWindowAttributes wanted{.colormap = XCreateColormap(display, root, visual->visual, AllocNone)};
  const Window window = XCreateWindow(display, root, 0, 0, widthPx, heightPx, 0, visual->depth, InputOutput,
                                      visual->visual, CWColormap, &wanted);
  XMapWindow(display, window);
  glXMakeCurrent(display, window, glXCreateContext(display, visual, nullptr, 1));
  glEnable(GL_SCISSOR_TEST);
  GLuint framebuffer = 0;
  glGenFramebuffers(1, &framebuffer);
  say(std::to_string(window));
  do {
    int place = 0;
    unsigned other = 0;
    XGetGeometry(display, window, &root, &place, &place, &widthPx, &heightPx, &other, &other);
    ++frame;
    draw(static_cast<int>(widthPx), static_cast<int>(heightPx));
    swapInUnusualState(display, window, framebuffer);
  } while (obeySignal(static_cast<int>(widthPx), static_cast<int>(heightPx)));
  glXMakeCurrent(display, 0, nullptr);
  XCloseDisplay(display);
}

}  // namespace

int main(int, char** arguments) {
  for (const int signal : {SIGUSR1, SIGUSR2, SIGHUP, SIGTERM})
    (void)std::signal(signal, [](int caught) { lastSignal = caught; });
  for (;;)
    play(static_cast<unsigned>(std::stoi(arguments[1])), static_cast<unsigned>(std::stoi(arguments[2])));
}
