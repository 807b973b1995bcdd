// SPDX-License-Identifier: Apache-2.0
#include "direct_sender.h"

#include "pacing.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace nestri::drawing {
namespace {

constexpr int64_t retryNs = 500'000'000;
/// The encoder may first have to wait 40 ms for the rest of the frame that was shown.
constexpr int approvalMs = 100;

/// Null if the variable names no socket.
const char* socketPathIn(const char* variable) {
  const char* const path = getenv(variable);
  return path != nullptr && path[0] == '/' && strlen(path) < sizeof(sockaddr_un::sun_path) ? path : nullptr;
}

bool sendByte(int socket, char byte) {
  return send(socket, &byte, 1, MSG_NOSIGNAL) == 1;
}

}  // namespace

bool DirectSender::isOffered() const {
  return socketPathIn(variable_) != nullptr;
}

bool DirectSender::isWanted() {
  if (state_ == State::disconnected && nowNs() >= connectsAtNs_)
    connect();
  if (state_ == State::connected)
    readOffer();
  else if (state_ == State::shown)
    awaitApproval();
  return state_ == State::offered || state_ == State::approved;
}

void DirectSender::connect() {
  const char* const path = socketPathIn(variable_);
  if (path == nullptr)
    return disconnect();
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  strncpy(address.sun_path, path, sizeof address.sun_path - 1);
  socket_ = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (socket_ < 0 || ::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return disconnect();
  state_ = State::connected;
}

/// The connection waits in the socket's queue until the encoder wants to try it.
void DirectSender::readOffer() {
  int file = -1;
  iovec data{&offer_, sizeof offer_};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof file)];
  msghdr message{.msg_iov = &data, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
  const ssize_t bytes = recvmsg(socket_, &message, MSG_CMSG_CLOEXEC);
  if (bytes < 0 && errno == EAGAIN)
    return;
  if (bytes != sizeof offer_ || CMSG_FIRSTHDR(&message) == nullptr)
    return disconnect();
  memcpy(&file, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof file);
  void* const mapped = mmap(nullptr, offer_.memoryBytes(), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  close(file);
  if (mapped == MAP_FAILED)
    return disconnect();
  memory_ = static_cast<uint8_t*>(mapped);
  ownFrame_ = direct::kFirstOfGame;
  state_ = State::offered;
}

void DirectSender::awaitApproval() {
  pollfd answered{socket_, POLLIN, 0};
  char answer = 0;
  if (sendByte(socket_, direct::kCheck) && poll(&answered, 1, approvalMs) == 1 && recv(socket_, &answer, 1, 0) == 1 &&
      answer == direct::kApproved)
    state_ = State::approved;
  else
    disconnect();
}

uint8_t* DirectSender::memoryFor(direct::Offer size) {
  if (size == offer_)
    return memory_ + offer_.offsetOf(ownFrame_);
  disconnect();
  return nullptr;
}

bool DirectSender::publish() {
  auto* const mailbox = reinterpret_cast<uint32_t*>(memory_);
  const uint32_t taken = __atomic_exchange_n(mailbox, ownFrame_ | direct::kIsNew, __ATOMIC_ACQ_REL);
  ownFrame_ = (taken & ~direct::kIsNew) % direct::kFrameCount;
  if (state_ == State::offered)
    state_ = State::shown;
  else if (!sendByte(socket_, direct::kFrame))
    disconnect();
  return state_ == State::approved;
}

void DirectSender::disconnect() {
  if (memory_ != nullptr)
    munmap(memory_, offer_.memoryBytes());
  if (socket_ >= 0)
    close(socket_);
  *this = DirectSender(variable_);
  connectsAtNs_ = nowNs() + retryNs;
}

}  // namespace nestri::drawing
