// SPDX-License-Identifier: Apache-2.0
// Helpers for XCB connections: extension requests (to avoid one libxcb-* dependency per extension) and connection error
// messages.
#pragma once

#include <xcb/xcb.h>
#include <xcb/xcbext.h>

#include <array>
#include <cstdint>
#include <cstdlib>
#include <memory>

namespace nestri {

struct Free {
  void operator()(void* memory) const { std::free(memory); }
};
/// What XCB gives away: replies, events, errors.
template <typename T>
using MallocPtr = std::unique_ptr<T, Free>;

/// Sends a request of an extension, whose first and third field XCB fills in; `flags` are those of xcb_send_request.
template <typename Request>
unsigned sendRequest(xcb_connection_t* connection, xcb_extension_t& extension, Request& request, bool isVoid,
                     int flags = 0) {
  // XCB wants two free entries before the first one.
  std::array<iovec, 3> parts{};
  parts[2] = {&request, sizeof(request)};
  const xcb_protocol_request_t protocol{1, &extension, request.minorOpcode, static_cast<uint8_t>(isVoid ? 1 : 0)};
  return xcb_send_request(connection, flags, &parts[2], &protocol);
}

/// Sends one that has an answer and waits for that; null where it is refused.
template <typename Reply, typename Request>
MallocPtr<Reply> ask(xcb_connection_t* connection, xcb_extension_t& extension, Request& request) {
  const unsigned sequence = sendRequest(connection, extension, request, false, XCB_REQUEST_CHECKED);
  xcb_generic_error_t* error = nullptr;
  MallocPtr<Reply> reply{static_cast<Reply*>(xcb_wait_for_reply(connection, sequence, &error))};
  std::free(error);
  return reply;
}

/// Keeps the server from serving other programs, until the end of its scope.
class X11Grab {
 public:
  explicit X11Grab(xcb_connection_t* connection) : connection_(connection) { xcb_grab_server(connection_); }
  ~X11Grab() {
    xcb_ungrab_server(connection_);
    xcb_flush(connection_);
  }
  X11Grab(const X11Grab&) = delete;
  X11Grab& operator=(const X11Grab&) = delete;

 private:
  xcb_connection_t* connection_;
};

/// What the server says of an extension; null = it has none.
const xcb_query_extension_reply_t* extensionOf(xcb_connection_t* connection, xcb_extension_t& extension);

/// The same of DAMAGE and XFIXES, which refuse all other requests until they were asked for a version.
const xcb_query_extension_reply_t* openExtension(xcb_connection_t* connection, xcb_extension_t& extension,
                                                 uint32_t major, uint32_t minor);

/// The screen with that number, or the last one.
const xcb_screen_t* screenOf(xcb_connection_t* connection, int number);

/// xcb_connect() for several threads: libXau finds the display's cookie by one buffer for all of them.
/// `display` may also be the path of the socket of a room's own desktop; `screen` then stays as it is.
xcb_connection_t* connectToDisplay(const std::string& display, int* screen = nullptr);

/// The server's number for a name; 0 = it does not answer.
xcb_atom_t atomOf(xcb_connection_t* connection, const char* name);

/// Why xcb_connect failed, in words.
const char* reasonOf(int error);

}  // namespace nestri
