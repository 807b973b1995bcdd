// SPDX-License-Identifier: Apache-2.0
// Reads what routing and the line meter need from an ENet datagram, and screens it before ENet does. Pure.
#pragma once

#include "native/base/bytes.h"

#include <enet/enet.h>

#include <cstddef>
#include <optional>

namespace nestri::gateway {

struct EnetDatagram {
  std::optional<uint32_t> connectData;
  /// On the sender's clock. Only datagrams that want an acknowledgement have it.
  std::optional<uint16_t> sentTime;
  /// The `sentTime` of the last datagram that this one acknowledges.
  std::optional<uint16_t> acknowledgedTime;

  /// Refuses fragments and tiny packets, which apps never send. ENet's limit on waiting data counts only their payload,
  /// while it allocates up to 128 KB for each.
  static std::optional<EnetDatagram> read(Bytes rest) {
    if (rest.size() < sizeof(ENetProtocolHeader) || (loadBe16(&rest[0]) & ENET_PROTOCOL_HEADER_FLAG_COMPRESSED) != 0)
      return std::nullopt;
    EnetDatagram datagram;
    if ((loadBe16(&rest[0]) & ENET_PROTOCOL_HEADER_FLAG_SENT_TIME) != 0)
      datagram.sentTime = loadBe16(&rest[2]);
    for (rest = rest.subspan(datagram.sentTime ? 4 : 2); !rest.empty();) {
      const int command = rest[0] & ENET_PROTOCOL_COMMAND_MASK;
      const size_t size = sizeOf(command, rest);
      if (size > rest.size())
        return std::nullopt;
      if (command == ENET_PROTOCOL_COMMAND_CONNECT)
        datagram.connectData = loadBe32(&rest[offsetof(ENetProtocolConnect, data)]);
      if (command == ENET_PROTOCOL_COMMAND_ACKNOWLEDGE)
        datagram.acknowledgedTime = loadBe16(&rest[offsetof(ENetProtocolAcknowledge, receivedSentTime)]);
      rest = rest.subspan(size);
    }
    return datagram;
  }

 private:
  static constexpr size_t kRefused = SIZE_MAX;
  /// An encrypted message without a body.
  static constexpr size_t kMinPayloadBytes = 28;

  static size_t sizeOf(int command, Bytes bytes) {
    if (command == ENET_PROTOCOL_COMMAND_NONE || command == ENET_PROTOCOL_COMMAND_SEND_FRAGMENT ||
        command >= ENET_PROTOCOL_COMMAND_SEND_UNRELIABLE_FRAGMENT)
      return kRefused;
    const size_t size = enet_protocol_command_size(command);
    const bool hasPayload =
        command >= ENET_PROTOCOL_COMMAND_SEND_RELIABLE && command <= ENET_PROTOCOL_COMMAND_SEND_UNSEQUENCED;
    if (!hasPayload || size > bytes.size())
      return size;
    const size_t payload = loadBe16(&bytes[size - 2]);
    return payload < kMinPayloadBytes ? kRefused : size + payload;
  }
};

}  // namespace nestri::gateway
