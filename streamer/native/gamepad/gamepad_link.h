// SPDX-License-Identifier: Apache-2.0
// The messages between the encoder process and the gamepad server, on a SEQPACKET socket. Both come from one build.
#pragma once

#include "gamepads.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <optional>
#include <string>

namespace nestri {

struct GamepadMessage {
  enum class Kind : uint8_t {
    /// To the server: plugs the gamepad in if it is not, and moves it.
    set,
    /// To the server: asks for a `status` of each gamepad, and then `end`. A new connection gets them unasked.
    query,
    status,
    end,
    rumble,
  };

  [[nodiscard]] GamepadOwner owner() const { return {{viewer.data(), strnlen(viewer.data(), viewer.size())}, index}; }
  GamepadMessage& of(const GamepadOwner& given) {
    given.viewer.copy(viewer.data(), viewer.size());
    index = given.index;
    return *this;
  }

  Kind kind = Kind::query;
  uint8_t gamepad = 0;
  uint8_t index = 0;
  bool isUnread = false;
  int32_t readers = 0;
  gamepads::State state;
  uint16_t strong = 0;
  uint16_t weak = 0;
  uint16_t lengthMs = 0;
  /// The relay's viewer ids have at most 100 characters.
  std::array<char, 102> viewer{};
};

inline bool sendMessage(int socket, const GamepadMessage& message, int flags = 0) {
  return send(socket, &message, sizeof(message), MSG_NOSIGNAL | flags) == static_cast<ssize_t>(sizeof(message));
}

/// Nothing = the other side is gone, or sent something else.
inline std::optional<GamepadMessage> receiveMessage(int socket) {
  GamepadMessage message;
  const ssize_t length = TEMP_FAILURE_RETRY(recv(socket, &message, sizeof(message), 0));
  if (length != static_cast<ssize_t>(sizeof(message)) || message.gamepad >= gamepads::kMaxGamepads)
    return std::nullopt;
  return message;
}

inline sockaddr_un socketAddress(const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX};
  path.copy(address.sun_path, sizeof(address.sun_path) - 1);
  return address;
}

}  // namespace nestri
