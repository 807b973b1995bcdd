// SPDX-License-Identifier: Apache-2.0
#include "x11_focus.h"

#include "x11_requests.h"

#include <cstring>
#include <span>
#include <utility>

namespace nestri {
namespace {

/// Most windows that are looked at.
constexpr uint32_t kMostWindows = 256;
/// Who asks, in the words of the window managers' specification: somebody who acts for the user.
constexpr uint32_t kForUser = 2;

MallocPtr<xcb_get_property_reply_t> windowsIn(xcb_connection_t* connection, xcb_window_t root, xcb_atom_t name) {
  const auto asked = xcb_get_property(connection, 0, root, name, XCB_ATOM_WINDOW, 0, kMostWindows);
  return MallocPtr<xcb_get_property_reply_t>(xcb_get_property_reply(connection, asked, nullptr));
}

std::span<const xcb_window_t> listOf(const xcb_get_property_reply_t* reply) {
  if (reply == nullptr || reply->format != 32)
    return {};
  return {static_cast<const xcb_window_t*>(xcb_get_property_value(reply)), reply->value_len};
}

}  // namespace

X11Focus::X11Focus(std::string display) : display_(std::move(display)), thread_([this] { run(); }) {}

X11Focus::~X11Focus() {
  stopping_ = true;
  socket_.shut();
  thread_.join();
}

void X11Focus::run() {
  connection_ = connectToDisplay(display_);
  socket_.use(xcb_get_file_descriptor(connection_));
  if (xcb_connection_has_error(connection_) == 0) {
    root_ = xcb_setup_roots_iterator(xcb_get_setup(connection_)).data->root;
    const xcb_window_t own = xcb_generate_id(connection_);
    xcb_create_window(connection_, 0, own, root_, 0, 0, 1, 1, 0, XCB_WINDOW_CLASS_INPUT_ONLY, XCB_COPY_FROM_PARENT, 0,
                      nullptr);
    // An answer means that the window is there for others.
    if (atomOf(connection_, "_NET_ACTIVE_WINDOW") != 0)
      window_ = own;
  }
  // Ended by its destructor, or by the server.
  while (!stopping_) {
    const MallocPtr<xcb_generic_event_t> event(xcb_wait_for_event(connection_));
    if (!event)
      break;
    if ((event->response_type & 0x7F) == XCB_CLIENT_MESSAGE)
      activateUnderPointer();
  }
  window_ = 0;
  socket_.use(-1);
  xcb_disconnect(connection_);
}

void X11Focus::activateUnderPointer() {
  const xcb_atom_t activeWindow = atomOf(connection_, "_NET_ACTIVE_WINDOW");
  const MallocPtr<xcb_query_pointer_reply_t> pointer(
      xcb_query_pointer_reply(connection_, xcb_query_pointer(connection_, root_), nullptr));
  const auto active = windowsIn(connection_, root_, activeWindow);
  if (!pointer || pointer->child == 0)
    return;
  for (const xcb_window_t window : listOf(active.get())) {
    if (topOf(window) == pointer->child)
      return;
  }
  // Menus and tooltips are in no list, and keep the keyboard where it is.
  const auto windows = windowsIn(connection_, root_, atomOf(connection_, "_NET_CLIENT_LIST"));
  for (const xcb_window_t window : listOf(windows.get())) {
    if (topOf(window) != pointer->child)
      continue;
    xcb_client_message_event_t request{};
    request.response_type = XCB_CLIENT_MESSAGE;
    request.format = 32;
    request.window = window;
    request.type = activeWindow;
    request.data.data32[0] = kForUser;
    xcb_send_event(connection_, 0, root_, XCB_EVENT_MASK_SUBSTRUCTURE_REDIRECT | XCB_EVENT_MASK_SUBSTRUCTURE_NOTIFY,
                   reinterpret_cast<const char*>(&request));
    xcb_flush(connection_);
    return;
  }
}

xcb_window_t X11Focus::topOf(xcb_window_t window) const {
  while (window != 0) {
    const MallocPtr<xcb_query_tree_reply_t> tree(
        xcb_query_tree_reply(connection_, xcb_query_tree(connection_, window), nullptr));
    if (!tree || tree->parent == root_)
      return tree ? window : 0;
    window = tree->parent;
  }
  return 0;
}

}  // namespace nestri
