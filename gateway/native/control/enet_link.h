// SPDX-License-Identifier: Apache-2.0
// An ENet host for one app, whose datagrams the caller carries. ENet cannot choose the address that it answers from, so
// it gets one end of a socket pair in place of the UDP socket. That also keeps strangers and other apps away from it.
#pragma once

#include "cipher.h"

#include <enet/enet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

namespace nestri::gateway {

class EnetLink {
 public:
  struct Output {
    /// From the app.
    std::vector<Data> packets;
    /// For the app.
    std::vector<Data> datagrams;
    bool hasLeft = false;
  };

  /// Returns null if the process is out of file descriptors.
  static std::unique_ptr<EnetLink> create() {
    std::unique_ptr<EnetLink> link(new EnetLink);
    ENetHost* host = link->host_;
    int ends[2];
    // This type ignores the address that ENet sends to.
    if (host == nullptr || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends) != 0)
      return nullptr;
    close(std::exchange(host->socket, ends[0]));
    link->socket_ = ends[1];
    host->maximumPacketSize = kMaxPacketBytes;
    host->maximumWaitingData = kMaxWaitingBytes;
    host->intercept = [](ENetHost* self, ENetEvent*) {
      self->receivedAddress = {};
      return 0;
    };
    return link;
  }

  EnetLink(const EnetLink&) = delete;
  EnetLink& operator=(const EnetLink&) = delete;
  ~EnetLink() {
    enet_host_destroy(host_);
    close(socket_);
  }

  /// Plays the app's part, for tests.
  void connect(uint32_t connectData) {
    const ENetAddress address{};
    enet_host_connect(host_, &address, kChannels, connectData);
  }

  void receive(Bytes datagram) const { ::send(socket_, datagram.data(), datagram.size(), MSG_NOSIGNAL); }

  /// Reliably, at the next service(). Returns false if the app is not connected, or has stopped acknowledging.
  bool send(Bytes bytes) {
    ENetPacket* packet = enet_packet_create(bytes.data(), bytes.size(), ENET_PACKET_FLAG_RELIABLE);
    if (packet == nullptr || unacknowledged_ >= kMaxUnacknowledged || enet_peer_send(host_->peers, 0, packet) != 0) {
      enet_packet_destroy(packet);
      return false;
    }
    ++unacknowledged_;
    packet->userData = this;
    packet->freeCallback = [](ENetPacket* done) { --static_cast<EnetLink*>(done->userData)->unacknowledged_; };
    return true;
  }

  /// Call it after receive() and send(), and regularly for retransmissions.
  Output service() {
    tolerateQueues();
    Output output;
    for (ENetEvent event; enet_host_service(host_, &event, 0) > 0;) {
      output.hasLeft |= event.type == ENET_EVENT_TYPE_DISCONNECT;
      if (event.type != ENET_EVENT_TYPE_RECEIVE)
        continue;
      output.packets.emplace_back(event.packet->data, event.packet->data + event.packet->dataLength);
      enet_packet_destroy(event.packet);
    }
    uint8_t buffer[ENET_PROTOCOL_MAXIMUM_MTU];
    for (ssize_t size = 0; (size = recv(socket_, buffer, sizeof buffer, 0)) > 0;)
      output.datagrams.emplace_back(buffer, buffer + size);
    return output;
  }

 private:
  static constexpr size_t kChannels = 48;
  static constexpr size_t kMaxPacketBytes = 2048;
  static constexpr size_t kMaxWaitingBytes = 256 << 10;
  static constexpr size_t kMaxUnacknowledged = 4096;
  static constexpr uint32_t kTimeoutMs = 15'000;
  static constexpr uint32_t kMinVarianceMs = 10;

  EnetLink() = default;

  /// If the round trip jumps, ENet would close its window, resend every few milliseconds and give up after 5 s.
  void tolerateQueues() {
    ENetPeer* peer = host_->peers;
    if (peer->state != ENET_PEER_STATE_CONNECTED)
      return;
    peer->packetThrottleDeceleration = 0;
    peer->roundTripTimeVariance = std::max(peer->roundTripTimeVariance, kMinVarianceMs);
    enet_peer_timeout(peer, 0, kTimeoutMs, kTimeoutMs);
  }

  ENetHost* host_ = enet_host_create(nullptr, 1, kChannels, 0, 0);
  int socket_ = -1;
  size_t unacknowledged_ = 0;
};

}  // namespace nestri::gateway
