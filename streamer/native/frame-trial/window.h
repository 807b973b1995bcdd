// SPDX-License-Identifier: Apache-2.0
// What all ways of drawing share: the libraries, which are loaded as a game loads them, and a window.
#pragma once

#include <dlfcn.h>
#include <xcb/xcb.h>

#include <stdint.h>

/// The exit status if a library is not installed.
constexpr int kNotInstalled = 3;
constexpr uint16_t kSidePx = 64;
/// Drivers present asynchronously, so the first frames may not be there yet.
constexpr int kMaxFrames = 100;

/// Prints the two texts as the problem, and exits.
[[noreturn]] void fail(const char* problem, const char* detail = "", int status = 1);
/// Prints the renderer's name, and exits.
[[noreturn]] void succeed(const char* renderer);

/// Exits if the library is not installed.
void* load(const char* library);

template <typename Function>
Function* symbol(void* library, const char* name) {
  void* found = dlsym(library, name);
  if (found == nullptr)
    fail("the driver's shared library lacks ", name);
  return reinterpret_cast<Function*>(found);
}

/// A black window on the display of DISPLAY.
class Window {
 public:
  /// Exits if there is no such display.
  Window();

  /// Visual 0 is that of the screen. A managed window has the screen's size. Any other is small, and appears at once,
  /// with or without a window manager.
  void show(xcb_visualid_t visual, uint8_t depth, bool isManaged);
  /// Waits briefly, then reads the pixels back from the X server.
  [[nodiscard]] bool turnsMagenta() const;
  [[nodiscard]] xcb_rectangle_t geometry() const;

  xcb_connection_t* connection = nullptr;
  xcb_window_t id = XCB_NONE;

 private:
  void* xcb_ = load("libxcb.so.1");
};

/// What the `play` modes draw: red and green above, blue below left, and a last quarter that is white or magenta.
/// streamer/src/doctor/test-picture.ts looks for them.
class Pattern {
 public:
  /// The last quarter changes each second, or with `isQuick` at each frame, and frames come faster.
  explicit Pattern(bool isQuick) : isQuick_(isQuick) {}

  /// As 0xRRGGBB. Quarters count from the top left, row by row.
  [[nodiscard]] uint32_t colourOf(int quarter) const;
  /// Call it after each frame is presented. The first call prints `playing`.
  void awaitNextFrame();

 private:
  bool isQuick_;
  unsigned frames_ = 0;
};

[[noreturn]] void tryOpenGl();
[[noreturn]] void playOpenGl(Pattern pattern);
[[noreturn]] void tryEgl();
[[noreturn]] void tryVulkan();
[[noreturn]] void playVulkan(Pattern pattern);
