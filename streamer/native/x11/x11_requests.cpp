// SPDX-License-Identifier: Apache-2.0
#include "x11_requests.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <mutex>

namespace nestri {
namespace {

struct QueryVersionRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 0;
  uint16_t length = 0;
  uint32_t wantedMajor;
  uint32_t wantedMinor;
};
static_assert(sizeof(QueryVersionRequest) == 12);

/// xcb_connect() tries a display's abstract socket first, which may be that of another desktop on this network.
xcb_connection_t* connectToSocket(const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  path.copy(address.sun_path, sizeof(address.sun_path) - 1);
  const int descriptor = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0) {
    close(descriptor);
    return xcb_connect_to_fd(-1, nullptr);  // a connection in the error state
  }
  // The runner writes an authority file with one entry, which ends with the cookie.
  const char* authority = std::getenv("XAUTHORITY");
  std::ifstream file(authority == nullptr ? "" : authority, std::ios::binary);
  std::array<char, 16> cookie{};
  file.seekg(-std::ssize(cookie), std::ios::end).read(cookie.data(), cookie.size());
  std::string name = "MIT-MAGIC-COOKIE-1";
  xcb_auth_info_t auth{static_cast<int>(name.size()), name.data(), cookie.size(), cookie.data()};
  return xcb_connect_to_fd(descriptor, file ? &auth : nullptr);
}

}  // namespace

const xcb_query_extension_reply_t* extensionOf(xcb_connection_t* connection, xcb_extension_t& extension) {
  const auto* info = xcb_get_extension_data(connection, &extension);
  return info != nullptr && info->present != 0 ? info : nullptr;
}

const xcb_query_extension_reply_t* openExtension(xcb_connection_t* connection, xcb_extension_t& extension,
                                                 uint32_t major, uint32_t minor) {
  const auto* info = extensionOf(connection, extension);
  QueryVersionRequest version{.wantedMajor = major, .wantedMinor = minor};
  return info != nullptr && ask<void>(connection, extension, version) ? info : nullptr;
}

xcb_connection_t* connectToDisplay(const std::string& display, int* screen) {
  if (display.starts_with('/'))
    return connectToSocket(display);
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
  return xcb_connect(display.empty() ? nullptr : display.c_str(), screen);
}

const xcb_screen_t* screenOf(xcb_connection_t* connection, int number) {
  auto screens = xcb_setup_roots_iterator(xcb_get_setup(connection));
  for (; number > 0 && screens.rem > 1; --number)
    xcb_screen_next(&screens);
  return screens.rem > 0 ? screens.data : nullptr;
}

xcb_atom_t atomOf(xcb_connection_t* connection, const char* name) {
  const auto asked = xcb_intern_atom(connection, 0, static_cast<uint16_t>(std::strlen(name)), name);
  const MallocPtr<xcb_intern_atom_reply_t> reply(xcb_intern_atom_reply(connection, asked, nullptr));
  return reply ? reply->atom : xcb_atom_t{0};
}

const char* reasonOf(int error) {
  switch (error) {
    case XCB_CONN_CLOSED_PARSE_ERR:
      return "that is not a display name";
    case XCB_CONN_CLOSED_INVALID_SCREEN:
      return "the display has no such screen";
    default:
      return "no X server answers there, or it refuses this user";
  }
}

}  // namespace nestri
