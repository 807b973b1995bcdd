// SPDX-License-Identifier: Apache-2.0
#include "direct_link.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

namespace nestri {
namespace {

constexpr int kWaitingGames = 16;

/// With these seals, the game cannot take pages from under our mapping, which would raise SIGBUS.
Descriptor sealedMemory(size_t bytes) {
  Descriptor file(memfd_create("nestri-direct-frames", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  const bool isMade = ftruncate(file.get(), static_cast<off_t>(bytes)) == 0 &&
                      fcntl(file.get(), F_ADD_SEALS, F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_SEAL) == 0;
  return isMade ? std::move(file) : Descriptor(-1);
}

void sendOffer(int socket, direct::Offer offer, int file) {
  iovec data{&offer, sizeof offer};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof file)> control{};
  msghdr message{.msg_iov = &data, .msg_iovlen = 1, .msg_control = control.data(), .msg_controllen = control.size()};
  cmsghdr* const header = CMSG_FIRSTHDR(&message);
  *header = {.cmsg_len = CMSG_LEN(sizeof file), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
  std::memcpy(CMSG_DATA(header), &file, sizeof file);
  // If the game is gone, the next read says so.
  sendmsg(socket, &message, MSG_NOSIGNAL);
}

}  // namespace

Result<DirectPort> DirectPort::open(const std::string& path) {
  const std::filesystem::path whole(path);
  // A game may have put a link in the folder's place.
  Descriptor folder(::open(whole.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  struct flock shared {};
  shared.l_type = F_RDLCK;
  if (folder.get() < 0 || fcntl(folder.get(), F_OFD_SETLK, &shared) != 0)
    return fail("ERR_SOURCE", "cannot use the folder of " + path + ": " + std::generic_category().message(errno));
  return DirectPort(std::move(folder), whole.filename());
}

int DirectPort::listener() {
  struct flock other {};
  other.l_type = F_WRLCK;
  if (fcntl(folder_.get(), F_OFD_GETLK, &other) != 0 || other.l_type != F_UNLCK) {
    listener_.reset();
  } else if (!listener_) {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    ("/proc/self/fd/" + std::to_string(folder_.get()) + "/" + name_)
        .copy(address.sun_path, sizeof address.sun_path - 1);
    unlink(address.sun_path);
    Descriptor made(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (bind(made.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
        listen(made.get(), kWaitingGames) == 0)
      listener_.emplace(std::move(made));
  }
  return listener_ ? listener_->get() : -1;
}

std::unique_ptr<DirectLink> DirectLink::accept(int listener, direct::Offer size) {
  Descriptor socket(accept4(listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
  if (socket.get() < 0)
    return nullptr;
  // New memory for each attempt, because an earlier game may still write its last frame.
  const Descriptor file = sealedMemory(size.memoryBytes());
  void* const memory = mmap(nullptr, size.memoryBytes(), PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
  if (memory == MAP_FAILED)
    return nullptr;
  sendOffer(socket.get(), size, file.get());
  return std::unique_ptr<DirectLink>(new DirectLink(std::move(socket), static_cast<uint8_t*>(memory), size));
}

DirectLink::DirectLink(Descriptor socket, uint8_t* memory, direct::Offer size)
    : socket_(std::move(socket)), memory_(memory), size_(size) {}

DirectLink::~DirectLink() {
  munmap(memory_, size_.memoryBytes());
}

DirectLink::News DirectLink::read() {
  std::array<char, 256> bytes{};
  const ssize_t count = recv(socket_.get(), bytes.data(), bytes.size(), 0);
  if (count <= 0)
    return {.isClosed = count == 0 || errno != EAGAIN};
  const std::string_view said(bytes.data(), static_cast<size_t>(count));
  return {.wantsCheck = said.contains(direct::kCheck), .hasFrame = said.contains(direct::kFrame)};
}

void DirectLink::approve() {
  send(socket_.get(), &direct::kApproved, 1, MSG_NOSIGNAL);
}

void DirectLink::shut() {
  shutdown(socket_.get(), SHUT_RDWR);
}

DirectFrame DirectLink::newest() {
  const std::atomic_ref mailbox(*reinterpret_cast<uint32_t*>(memory_));
  if ((mailbox.load() & direct::kIsNew) != 0)
    ownFrame_ = (mailbox.exchange(ownFrame_) & ~direct::kIsNew) % direct::kFrameCount;
  return {memory_ + size_.offsetOf(ownFrame_), size_};
}

}  // namespace nestri
