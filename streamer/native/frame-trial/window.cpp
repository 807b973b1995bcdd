// SPDX-License-Identifier: Apache-2.0
#include "window.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

// Only a macro gives both the type and the name of a function.
#define XCB(function) symbol<decltype(xcb_##function)>(xcb_, "xcb_" #function)

// Results begin on a new line, because drivers print too. Their exit handlers may hang, so none of them runs.
void fail(const char* problem, const char* detail, int status) {
  dprintf(STDOUT_FILENO, "\nproblem: %s%s\n", problem, detail);
  _exit(status);
}

void succeed(const char* renderer) {
  dprintf(STDOUT_FILENO, "\nrenderer: %s\n", renderer);
  _exit(0);
}

void* load(const char* library) {
  void* loaded = dlopen(library, RTLD_NOW | RTLD_GLOBAL);
  if (loaded == nullptr)
    fail(library, " is not installed", kNotInstalled);
  return loaded;
}

Window::Window() {
  connection = XCB(connect)(nullptr, nullptr);
  if (XCB(connection_has_error)(connection) != 0)
    fail("the display cannot be opened");
}

void Window::show(xcb_visualid_t visual, uint8_t depth, bool isManaged) {
  const xcb_screen_t& screen = *XCB(setup_roots_iterator)(XCB(get_setup)(connection)).data;
  const xcb_visualid_t chosen = visual == 0 ? screen.root_visual : visual;
  const xcb_colormap_t colours = XCB(generate_id)(connection);
  XCB(create_colormap)(connection, XCB_COLORMAP_ALLOC_NONE, colours, screen.root, chosen);
  id = XCB(generate_id)(connection);
  // The background is black, so that an earlier trial's pixels cannot pass this one.
  const uint32_t values[] = {0, 0, isManaged ? 0U : 1U, colours};
  const uint32_t mask = XCB_CW_BACK_PIXEL | XCB_CW_BORDER_PIXEL | XCB_CW_OVERRIDE_REDIRECT | XCB_CW_COLORMAP;
  const auto create = XCB(create_window);
  const uint16_t widthPx = isManaged ? screen.width_in_pixels : kSidePx;
  const uint16_t heightPx = isManaged ? screen.height_in_pixels : kSidePx;
  create(connection, depth, id, screen.root, 0, 0, widthPx, heightPx, 0, XCB_WINDOW_CLASS_INPUT_OUTPUT, chosen, mask,
         values);
  if (XCB(request_check)(connection, XCB(map_window_checked)(connection, id)) != nullptr)
    fail("the display refuses the driver's visual");
}

bool Window::turnsMagenta() const {
  constexpr useconds_t kFrameUs = 20'000;
  constexpr uint32_t kMagenta = 0xFF00FF;
  constexpr uint32_t kColourBits = 0xFFFFFF;
  usleep(kFrameUs);
  const auto request = XCB(get_image)(connection, XCB_IMAGE_FORMAT_Z_PIXMAP, id, 0, 0, 1, 1, kColourBits);
  xcb_get_image_reply_t* image = XCB(get_image_reply)(connection, request, nullptr);
  uint32_t pixel = 0;
  if (image != nullptr && XCB(get_image_data_length)(image) == sizeof pixel)
    memcpy(&pixel, XCB(get_image_data)(image), sizeof pixel);
  free(image);
  return (pixel & kColourBits) == kMagenta;
}

xcb_rectangle_t Window::geometry() const {
  xcb_get_geometry_reply_t* reply = XCB(get_geometry_reply)(connection, XCB(get_geometry)(connection, id), nullptr);
  if (reply == nullptr)
    fail("the window is gone");
  const xcb_rectangle_t rectangle{reply->x, reply->y, reply->width, reply->height};
  free(reply);
  return rectangle;
}

uint32_t Pattern::colourOf(int quarter) const {
  const bool isWhite = isQuick_ ? frames_ % 2 == 1 : time(nullptr) % 2 == 1;
  const uint32_t colours[] = {0xFF0000, 0x00FF00, 0x0000FF, isWhite ? 0xFFFFFFU : 0xFF00FFU};
  return colours[quarter];
}

void Pattern::awaitNextFrame() {
  constexpr useconds_t kFrameUs = 33'000;
  constexpr useconds_t kQuickFrameUs = 10'000;
  if (frames_++ == 0)
    dprintf(STDOUT_FILENO, "\nplaying\n");
  usleep(isQuick_ ? kQuickFrameUs : kFrameUs);
}
