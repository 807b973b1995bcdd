// SPDX-License-Identifier: Apache-2.0
// Draws through GLX.
#include "window.h"

namespace {

// From GLX 1.2 and OpenGL 1.0. Their headers are not needed to build.
constexpr int kRgba = 4;
constexpr int kDoubleBuffer = 5;
constexpr int kRedSize = 8;
constexpr unsigned kColourBuffer = 0x4000;
constexpr unsigned kRenderer = 0x1F01;
constexpr unsigned kScissorTest = 0x0C11;

/// The first members of Xlib's XVisualInfo.
struct VisualInfo {
  void* visual;
  unsigned long id;
  int screen;
  int depth;
};

/// A window with a current context.
class Canvas {
 public:
  explicit Canvas(bool isManaged) {
    if (display_ == nullptr)
      fail("the display cannot be opened");
    int attributes[] = {kRgba, kDoubleBuffer, kRedSize, 1, 0};
    VisualInfo* visual = symbol<VisualInfo*(void*, int, int*)>(gl, "glXChooseVisual")(display_, 0, attributes);
    if (visual == nullptr)
      fail("the driver has no visual for the display");
    window.show(static_cast<xcb_visualid_t>(visual->id), static_cast<uint8_t>(visual->depth), isManaged);
    void* context = symbol<void*(void*, VisualInfo*, void*, int)>(gl, "glXCreateContext")(display_, visual, nullptr, 1);
    auto* makeCurrent = symbol<int(void*, unsigned long, void*)>(gl, "glXMakeCurrent");
    if (context == nullptr || makeCurrent(display_, window.id, context) == 0)
      fail("the driver makes no OpenGL context");
  }

  /// Takes 0xRRGGBB.
  void clear(uint32_t colour) const {
    const auto level = [colour](int shift) { return static_cast<float>(colour >> shift & 0xFF) / 0xFF; };
    symbol<void(float, float, float, float)>(gl, "glClearColor")(level(16), level(8), level(0), 1);
    symbol<void(unsigned)>(gl, "glClear")(kColourBuffer);
  }

  void present() const { symbol<void(void*, unsigned long)>(gl, "glXSwapBuffers")(display_, window.id); }

  void* gl = load("libGL.so.1");
  Window window;

 private:
  void* display_ = symbol<void*(const char*)>(load("libX11.so.6"), "XOpenDisplay")(nullptr);
};

}  // namespace

void tryOpenGl() {
  const Canvas canvas(false);
  const char* renderer = symbol<const char*(unsigned)>(canvas.gl, "glGetString")(kRenderer);
  if (renderer == nullptr)
    fail("the driver names no renderer");
  for (int frame = 0; frame < kMaxFrames; frame++) {
    canvas.clear(0xFF00FF);
    canvas.present();
    if (canvas.window.turnsMagenta())
      succeed(renderer);
  }
  fail("no frame reaches the display from ", renderer);
}

void playOpenGl(Pattern pattern) {
  const Canvas canvas(true);
  symbol<void(unsigned)>(canvas.gl, "glEnable")(kScissorTest);
  auto* scissor = symbol<void(int, int, int, int)>(canvas.gl, "glScissor");
  for (;; pattern.awaitNextFrame()) {
    const xcb_rectangle_t size = canvas.window.geometry();
    // Mesa follows a window's size at this call.
    symbol<void(int, int, int, int)>(canvas.gl, "glViewport")(0, 0, size.width, size.height);
    for (int quarter = 0; quarter < 4; quarter++) {
      // OpenGL's rows count from the bottom.
      const int y = quarter < 2 ? size.height / 2 : 0;
      scissor(quarter % 2 * size.width / 2, y, (size.width + 1) / 2, (size.height + 1) / 2);
      canvas.clear(pattern.colourOf(quarter));
    }
    canvas.present();
  }
}
