// SPDX-License-Identifier: Apache-2.0
// Tells which stream a datagram belongs to. An address alone identifies nobody, since apps share NATs.
#pragma once

#include "control/enet_datagram.h"

#include <algorithm>
#include <atomic>
#include <string>

namespace nestri::gateway {

/// One socket of an app, in network byte order. Port 0 = unknown.
struct Path {
  uint32_t address = 0;
  uint16_t port = 0;
  /// The address that the app sends to. Its firewall and ENet accept answers from no other.
  uint32_t localAddress = 0;

  [[nodiscard]] uint64_t source() const { return uint64_t{address} << 16 | port; }
};

/// A ping is its payload and a counter.
inline bool isPing(Bytes datagram, const std::string& payload) {
  return datagram.size() == payload.size() + 4 && std::ranges::equal(datagram.first(payload.size()), payload);
}

struct Route {
  const std::string videoPing, audioPing;
  const uint32_t connectData;
  /// Path::source() of the control peer; 0 = there is none yet.
  std::atomic<uint64_t> controlSource{0};

  /// Any thread. `connectsWith` is the datagram's connect data.
  [[nodiscard]] bool takes(const Path& from, Bytes datagram, std::optional<uint32_t> connectsWith) const {
    return isPing(datagram, videoPing) || isPing(datagram, audioPing) ||
           (connectsWith ? connectsWith == connectData : from.source() == controlSource);
  }
};

}  // namespace nestri::gateway
