// SPDX-License-Identifier: Apache-2.0
#include "display_trial.h"

#include "loaded_library.h"

#include <xcb/xcb.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <thread>

namespace nestri {
namespace {

// From GLX 1.2 and OpenGL 1.0. Their headers are not needed to build.
constexpr int kRgba = 4;
constexpr int kDoubleBuffer = 5;
constexpr int kRedSize = 8;
constexpr unsigned kColourBuffer = 0x4000;
constexpr unsigned kGlRenderer = 0x1F01;

constexpr uint16_t kSidePx = 64;
constexpr uint32_t kMagenta = 0xFF00FF;
constexpr uint32_t kColourBits = 0xFFFFFF;
/// Drivers present asynchronously, so the first frames may not be there yet.
constexpr int kMaxFrames = 100;
constexpr std::chrono::milliseconds kFrameInterval{20};

/// The first members of Xlib's XVisualInfo.
struct VisualInfo {
  void* visual;
  unsigned long id;
  int screen;
  int depth;
};

template <typename Reply>
using XcbReply = std::unique_ptr<Reply, decltype(&std::free)>;

/// Drivers leave threads and exit handlers behind, so their code must stay mapped.
LoadedLibrary loadForGood(const char* name) {
  return LoadedLibrary(dlopen(name, RTLD_NOW | RTLD_LOCAL | RTLD_NODELETE));
}

/// XCB_NONE if the server refuses the visual.
xcb_window_t showWindow(xcb_connection_t* xcb, const VisualInfo& info) {
  const xcb_window_t root = xcb_setup_roots_iterator(xcb_get_setup(xcb)).data->root;
  const auto visual = static_cast<xcb_visualid_t>(info.id);
  const xcb_colormap_t colours = xcb_generate_id(xcb);
  xcb_create_colormap(xcb, XCB_COLORMAP_ALLOC_NONE, colours, root, visual);
  const xcb_window_t window = xcb_generate_id(xcb);
  // A black background, so that an earlier trial's pixels cannot pass this one.
  const std::array<uint32_t, 3> values{0, 0, colours};
  xcb_create_window(xcb, static_cast<uint8_t>(info.depth), window, root, 0, 0, kSidePx, kSidePx, 0,
                    XCB_WINDOW_CLASS_INPUT_OUTPUT, visual, XCB_CW_BACK_PIXEL | XCB_CW_BORDER_PIXEL | XCB_CW_COLORMAP,
                    values.data());
  const XcbReply<xcb_generic_error_t> error(xcb_request_check(xcb, xcb_map_window_checked(xcb, window)), std::free);
  return error ? XCB_NONE : window;
}

bool isMagenta(xcb_connection_t* xcb, xcb_window_t window) {
  const auto request = xcb_get_image(xcb, XCB_IMAGE_FORMAT_Z_PIXMAP, window, 0, 0, 1, 1, kColourBits);
  const XcbReply<xcb_get_image_reply_t> image(xcb_get_image_reply(xcb, request, nullptr), std::free);
  uint32_t pixel = 0;
  if (!image || xcb_get_image_data_length(image.get()) != sizeof pixel)
    return false;
  std::memcpy(&pixel, xcb_get_image_data(image.get()), sizeof pixel);
  return (pixel & kColourBits) == kMagenta;
}

Result<std::string> drawUntilShown(const LoadedLibrary& gl, void* display, xcb_connection_t* xcb, xcb_window_t window) {
  const char* renderer = symbol<const char*(unsigned)>(gl, "glGetString")(kGlRenderer);
  if (renderer == nullptr)
    return fail("ERR_GPU", "the driver names no renderer");
  symbol<void(float, float, float, float)>(gl, "glClearColor")(1, 0, 1, 1);
  for (int frame = 0; frame < kMaxFrames; frame++) {
    symbol<void(unsigned)>(gl, "glClear")(kColourBuffer);
    symbol<void(void*, unsigned long)>(gl, "glXSwapBuffers")(display, window);
    std::this_thread::sleep_for(kFrameInterval);
    if (isMagenta(xcb, window))
      return std::string(renderer);
  }
  return fail("ERR_GPU", std::string("the frames of ") + renderer + " do not reach the display");
}

}  // namespace

Result<std::string> tryDisplay(const std::string& name) {
  const LoadedLibrary xlib = loadForGood("libX11.so.6");
  const LoadedLibrary gl = loadForGood("libGL.so.1");
  if (!xlib || !gl)
    return fail("ERR_GPU", std::string(xlib ? "libGL.so.1" : "libX11.so.6") + " is not installed");
  const std::unique_ptr<xcb_connection_t, decltype(&xcb_disconnect)> xcb(xcb_connect(name.c_str(), nullptr),
                                                                         xcb_disconnect);
  const std::unique_ptr<void, int (*)(void*)> display(symbol<void*(const char*)>(xlib, "XOpenDisplay")(name.c_str()),
                                                      symbol<int(void*)>(xlib, "XCloseDisplay"));
  if (!display || xcb_connection_has_error(xcb.get()) != 0)
    return fail("ERR_GPU", "the display " + name + " cannot be opened");

  std::array attributes{kRgba, kDoubleBuffer, kRedSize, 1, 0};
  const std::unique_ptr<VisualInfo, int (*)(void*)> visual(
      symbol<VisualInfo*(void*, int, int*)>(gl, "glXChooseVisual")(display.get(), 0, attributes.data()),
      symbol<int(void*)>(xlib, "XFree"));
  const xcb_window_t window = visual ? showWindow(xcb.get(), *visual) : XCB_NONE;
  if (window == XCB_NONE)
    return fail("ERR_GPU", "the driver has no visual for the display");

  auto* createContext = symbol<void*(void*, VisualInfo*, void*, int)>(gl, "glXCreateContext");
  auto* makeCurrent = symbol<int(void*, unsigned long, void*)>(gl, "glXMakeCurrent");
  void* context = createContext(display.get(), visual.get(), nullptr, 1);
  if (context == nullptr || makeCurrent(display.get(), window, context) == 0)
    return fail("ERR_GPU", "the driver makes no OpenGL context");
  auto renderer = drawUntilShown(gl, display.get(), xcb.get(), window);
  makeCurrent(display.get(), XCB_NONE, nullptr);
  symbol<void(void*, void*)>(gl, "glXDestroyContext")(display.get(), context);
  return renderer;
}

}  // namespace nestri
