// SPDX-License-Identifier: Apache-2.0
// The UDP socket that all streams share. Its thread only sorts datagrams, and answers none of a stranger.
#pragma once

#include "cipher.h"
#include "native/base/error.h"
#include "route.h"

#include <arpa/inet.h>

#include <cstring>
#include <functional>
#include <map>
#include <mutex>
#include <thread>

namespace nestri::gateway {

/// Lives as long as the process.
class UdpPort {
 public:
  /// Called on the port's thread; must not block.
  using Receiver = std::function<void(const Path&, Bytes)>;

  Result<void> listen(const std::string& address, uint16_t port) {
    sockaddr_in local{AF_INET, htons(port)};
    if (inet_pton(AF_INET, address.c_str(), &local.sin_addr) != 1)
      return fail("ERR_LISTEN", "it is not an IPv4 address");
    socket_ = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (socket_ < 0 || !set(IPPROTO_IP, IP_PKTINFO, 1) ||
        bind(socket_, reinterpret_cast<sockaddr*>(&local), sizeof local) != 0)
      return fail("ERR_LISTEN", std::strerror(errno));
    set(SOL_SOCKET, SO_RCVBUF, kBufferBytes);
    set(SOL_SOCKET, SO_SNDBUF, kBufferBytes);
    // The app chooses the packet size, so let a tunnel fragment what does not fit.
    set(IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DONT);
    std::thread([this] {
      pthread_setname_np(pthread_self(), "udp");
      while (true)
        receive();
    }).detach();
    return {};
  }

  void add(const Route& route, Receiver receiver) {
    const std::scoped_lock lock(mutex_);
    receivers_[&route] = std::move(receiver);
  }

  /// Its receiver is not called afterwards.
  void remove(const Route& route) {
    const std::scoped_lock lock(mutex_);
    receivers_.erase(&route);
  }

  /// Any thread. Never blocks: what the kernel refuses is lost, as on the line.
  void send(const Path& path, std::span<const Data> datagrams) const {
    if (datagrams.empty())
      return;
    Envelope envelope{{AF_INET, path.port, {path.address}}};
    const msghdr shared = envelope.around(nullptr);
    auto* header = static_cast<cmsghdr*>(shared.msg_control);
    header->cmsg_len = CMSG_LEN(sizeof(in_pktinfo));
    header->cmsg_level = IPPROTO_IP;
    header->cmsg_type = IP_PKTINFO;
    const in_pktinfo info{.ipi_spec_dst = {path.localAddress}};
    std::memcpy(CMSG_DATA(header), &info, sizeof info);
    std::vector<iovec> contents(datagrams.size());
    std::vector<mmsghdr> messages(datagrams.size(), {shared});
    for (size_t i = 0; i < datagrams.size(); ++i) {
      contents[i] = {const_cast<uint8_t*>(datagrams[i].data()), datagrams[i].size()};
      messages[i].msg_hdr.msg_iov = &contents[i];
    }
    sendmmsg(socket_, messages.data(), messages.size(), MSG_DONTWAIT);
  }

 private:
  /// As SOCKET_BUFFER_BYTES in packages/runtime.
  static constexpr int kBufferBytes = 4 << 20;

  struct Envelope {
    sockaddr_in remote{};
    alignas(cmsghdr) uint8_t control[CMSG_SPACE(sizeof(in_pktinfo))]{};

    msghdr around(iovec* content) {
      return {.msg_name = &remote,
              .msg_namelen = sizeof remote,
              .msg_iov = content,
              .msg_iovlen = 1,
              .msg_control = control,
              .msg_controllen = sizeof control};
    }
  };

  bool set(int level, int option, int value) const {
    return setsockopt(socket_, level, option, &value, sizeof value) == 0;
  }

  void receive() {
    uint8_t buffer[ENET_PROTOCOL_MAXIMUM_MTU];
    iovec content{buffer, sizeof buffer};
    Envelope envelope;
    msghdr message = envelope.around(&content);
    const ssize_t size = recvmsg(socket_, &message, 0);
    const cmsghdr* header = CMSG_FIRSTHDR(&message);
    if (size <= 0 || header == nullptr || (message.msg_flags & MSG_TRUNC) != 0 || envelope.remote.sin_port == 0)
      return;
    in_pktinfo info{};
    std::memcpy(&info, CMSG_DATA(header), sizeof info);
    const Path from{envelope.remote.sin_addr.s_addr, envelope.remote.sin_port, info.ipi_spec_dst.s_addr};
    const Bytes datagram(buffer, size);
    const auto connectData = EnetDatagram::read(datagram).value_or(EnetDatagram()).connectData;
    const std::scoped_lock lock(mutex_);
    for (const auto& [route, receiver] : receivers_) {
      if (route->takes(from, datagram, connectData))
        receiver(from, datagram);
    }
  }

  int socket_ = -1;
  std::mutex mutex_;
  std::map<const Route*, Receiver> receivers_;
};

}  // namespace nestri::gateway
