// SPDX-License-Identifier: Apache-2.0
// A game window for tests: grey, with a red, green, blue and yellow corner. It prints its size, each click and each
// key, and minimizes itself at the key M. A `stubborn` window is resizable, but always asks for its own size again.
//
//   nestri-x11-window fixed|resizable|stubborn|dialog WIDTH HEIGHT
#include <X11/Xatom.h>
#include <X11/Xlib.h>
#include <X11/Xutil.h>

#include <cstdio>
#include <cstdlib>
#include <string_view>

namespace {

constexpr unsigned long kGrey = 0x808080;
/// Top left, top right, bottom left, bottom right.
constexpr unsigned long kCorners[] = {0xFF0000, 0x00FF00, 0x0000FF, 0xFFFF00};
/// Each corner takes this part of a side.
constexpr int kCornerDivisor = 20;

Window openWindow(Display* display, std::string_view kind, int widthPx, int heightPx) {
  const Window window = XCreateSimpleWindow(display, DefaultRootWindow(display), 0, 0, widthPx, heightPx, 0, 0, kGrey);
  if (kind == "fixed") {
    XSizeHints hints{};
    hints.flags = PMinSize | PMaxSize;
    hints.min_width = hints.max_width = widthPx;
    hints.min_height = hints.max_height = heightPx;
    XSetWMNormalHints(display, window, &hints);
  }
  const Atom type =
      XInternAtom(display, kind == "dialog" ? "_NET_WM_WINDOW_TYPE_DIALOG" : "_NET_WM_WINDOW_TYPE_NORMAL", 0);
  XChangeProperty(display, window, XInternAtom(display, "_NET_WM_WINDOW_TYPE", 0), XA_ATOM, 32, PropModeReplace,
                  reinterpret_cast<const unsigned char*>(&type), 1);
  XStoreName(display, window, "nestri-x11-window");
  XSelectInput(display, window,
               ExposureMask | StructureNotifyMask | ButtonPressMask | KeyPressMask | PropertyChangeMask);
  XMapWindow(display, window);
  return window;
}

void draw(Display* display, Window window) {
  XWindowAttributes size;
  XGetWindowAttributes(display, window, &size);
  const GC context = DefaultGC(display, DefaultScreen(display));
  const int widthPx = size.width / kCornerDivisor;
  const int heightPx = size.height / kCornerDivisor;
  XClearWindow(display, window);
  for (int i = 0; i < 4; ++i) {
    XSetForeground(display, context, kCorners[i]);
    XFillRectangle(display, window, context, i % 2 * (size.width - widthPx), i / 2 * (size.height - heightPx), widthPx,
                   heightPx);
  }
  std::printf("size %dx%d\n", size.width, size.height);
}

void onKey(Display* display, Window window, KeySym key) {
  std::printf("key %lx\n", key);
  if (key == XK_m)
    XIconifyWindow(display, window, DefaultScreen(display));
}

/// Prints whether the window manager has minimized the window.
void printState(Display* display, Window window, Atom state) {
  Atom type = 0;
  int format = 0;
  unsigned long count = 0;
  unsigned long rest = 0;
  unsigned char* data = nullptr;
  XGetWindowProperty(display, window, state, 0, 1, 0, AnyPropertyType, &type, &format, &count, &rest, &data);
  if (count == 1)
    std::puts(*reinterpret_cast<long*>(data) == IconicState ? "minimized" : "shown");
  XFree(data);
}

}  // namespace

int main(int argc, char** argv) {
  Display* display = argc == 4 ? XOpenDisplay(nullptr) : nullptr;
  if (display == nullptr) {
    std::fputs("usage: DISPLAY=:N nestri-x11-window fixed|resizable|stubborn|dialog WIDTH HEIGHT\n", stderr);
    return 2;
  }
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  const std::string_view kind = argv[1];
  const int widthPx = std::atoi(argv[2]);
  const int heightPx = std::atoi(argv[3]);
  const Window window = openWindow(display, kind, widthPx, heightPx);
  const Atom state = XInternAtom(display, "WM_STATE", 0);
  for (XEvent event;;) {
    XNextEvent(display, &event);
    if (event.type == Expose && event.xexpose.count == 0)
      draw(display, window);
    else if (event.type == ConfigureNotify && kind == "stubborn" && event.xconfigure.width != widthPx)
      XResizeWindow(display, window, widthPx, heightPx);
    else if (event.type == ButtonPress)
      std::printf("click %d %d\n", event.xbutton.x, event.xbutton.y);
    else if (event.type == KeyPress)
      onKey(display, window, XLookupKeysym(&event.xkey, 0));
    else if (event.type == PropertyNotify && event.xproperty.atom == state)
      printState(display, window, state);
  }
}
