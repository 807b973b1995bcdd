// SPDX-License-Identifier: Apache-2.0
#include "gamepad_client.h"

#include <chrono>
#include <utility>

namespace nestri {
namespace {

constexpr std::chrono::seconds kGamepadListTimeout{2};
constexpr std::chrono::milliseconds kGamepadServerRetry{200};
/// A short wait loses no button release; a long one would hold up keyboard and mouse.
constexpr timeval kGamepadSendTimeout{0, 100'000};

}  // namespace

GamepadClient::GamepadClient(std::string path, Gamepads::RumbleSink rumble)
    : path_(std::move(path)), rumble_(std::move(rumble)), thread_([this] { run(); }) {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, kGamepadListTimeout, [this] { return hasTried_; });
}

GamepadClient::~GamepadClient() {
  stop();
}

void GamepadClient::set(int gamepad, const GamepadOwner& owner, const gamepads::State& state) {
  GamepadMessage message{.kind = GamepadMessage::Kind::set, .gamepad = static_cast<uint8_t>(gamepad), .state = state};
  const std::scoped_lock lock(mutex_);
  sendMessage(socket_, message.of(owner));
}

std::vector<GamepadStatus> GamepadClient::status() {
  const std::scoped_lock lock(mutex_);
  sendMessage(socket_, {.kind = GamepadMessage::Kind::query}, MSG_DONTWAIT);
  return status_;
}

void GamepadClient::stop() {
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
    shutdown(socket_, SHUT_RDWR);
  }
  changed_.notify_all();
  if (thread_.joinable())
    thread_.join();
}

void GamepadClient::run() {
  const sockaddr_un address = socketAddress(path_);
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const int connection = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &kGamepadSendTimeout, sizeof(kGamepadSendTimeout));
    if (connect(connection, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0) {
      socket_ = connection;
      lock.unlock();
      receiveFrom(connection);
      lock.lock();
      socket_ = -1;
      status_.clear();
    }
    close(connection);
    hasTried_ = true;
    changed_.notify_all();
    changed_.wait_for(lock, kGamepadServerRetry, [this] { return stopping_; });
  }
}

void GamepadClient::receiveFrom(int socket) {
  std::vector<GamepadStatus> list;
  while (const auto message = receiveMessage(socket)) {
    if (message->kind == GamepadMessage::Kind::rumble) {
      rumble_({message->owner(), message->strong, message->weak, message->lengthMs});
    } else if (message->kind == GamepadMessage::Kind::status) {
      list.push_back({message->gamepad, message->owner(), message->readers, message->isUnread});
    } else {
      const std::scoped_lock lock(mutex_);
      status_ = std::exchange(list, {});
      hasTried_ = true;
      changed_.notify_all();
    }
  }
}

}  // namespace nestri
