// SPDX-License-Identifier: Apache-2.0
#include "wayland_connection.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

namespace nestri {
namespace {

constexpr int kTimeoutMs = 1000;

}  // namespace

Result<std::unique_ptr<WaylandConnection>> WaylandConnection::open(const std::string& display) {
  wl_display* connected = wl_display_connect(display.c_str());
  if (connected == nullptr)
    return fail("ERR_WAYLAND", "no Wayland compositor answers at " + display + ": " + std::strerror(errno));
  std::unique_ptr<WaylandConnection> connection(new WaylandConnection(connected));
  connection->registry_ = wl_display_get_registry(connected);
  static constexpr wl_registry_listener kListener{
      .global =
          [](void* self, wl_registry*, uint32_t name, const char* interface, uint32_t version) {
            static_cast<WaylandConnection*>(self)->globals_.push_back({name, interface, version});
          },
      .global_remove =
          [](void* self, wl_registry*, uint32_t name) {
            std::erase_if(static_cast<WaylandConnection*>(self)->globals_,
                          [name](const Global& global) { return global.name == name; });
          },
  };
  wl_registry_add_listener(connection->registry_, &kListener, connection.get());
  if (wl_display_roundtrip(connected) < 0)
    return fail("ERR_WAYLAND", "the Wayland compositor at " + display + " refuses this program");
  return connection;
}

WaylandConnection::~WaylandConnection() {
  if (registry_ != nullptr)
    wl_registry_destroy(registry_);
  wl_display_disconnect(display_);
}

wl_proxy* WaylandConnection::bind(const wl_interface& interface, uint32_t version) {
  const auto found = std::ranges::find(globals_, interface.name, &Global::interface);
  if (found == globals_.end())
    return nullptr;
  return static_cast<wl_proxy*>(
      wl_registry_bind(registry_, found->name, &interface, std::min(version, found->version)));
}

bool WaylandConnection::dispatch(std::chrono::nanoseconds timeout, int wakeUp) {
  while (wl_display_prepare_read(display_) != 0) {
    if (wl_display_dispatch_pending(display_) < 0)
      return false;
  }
  if (!flush()) {
    wl_display_cancel_read(display_);
    return false;
  }
  std::array<pollfd, 2> sockets{{{wl_display_get_fd(display_), POLLIN, 0}, {wakeUp, POLLIN, 0}}};
  const timespec wait{timeout.count() / 1'000'000'000, timeout.count() % 1'000'000'000};
  if (ppoll(sockets.data(), sockets.size(), &wait, nullptr) > 0 && sockets[0].revents != 0) {
    if (wl_display_read_events(display_) < 0)
      return false;
  } else {
    wl_display_cancel_read(display_);
  }
  return wl_display_dispatch_pending(display_) >= 0;
}

bool WaylandConnection::flush() {
  while (wl_display_flush(display_) < 0) {
    if (errno != EAGAIN)
      return false;
    pollfd socket{wl_display_get_fd(display_), POLLOUT, 0};
    if (poll(&socket, 1, kTimeoutMs) <= 0)
      return false;
  }
  return true;
}

}  // namespace nestri
