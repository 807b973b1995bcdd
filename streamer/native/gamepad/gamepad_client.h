// SPDX-License-Identifier: Apache-2.0
// The encoder process's connection to the gamepad server (gamepad_server.cpp). Thread-safe.
#pragma once

#include "gamepad_link.h"

#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

namespace nestri {

class GamepadClient final : public GamepadDevices {
 public:
  /// Waits briefly for the server's list of gamepads. Connects again whenever the connection is lost.
  GamepadClient(std::string path, Gamepads::RumbleSink rumble);
  ~GamepadClient() override;
  GamepadClient(const GamepadClient&) = delete;
  GamepadClient& operator=(const GamepadClient&) = delete;

  void set(int gamepad, const GamepadOwner& owner, const gamepads::State& state) override;
  /// Returns the server's last answer without waiting, and asks for the next.
  [[nodiscard]] std::vector<GamepadStatus> status() override;
  /// Disconnects, after which nothing rumbles. The gamepads stay, at rest. Idempotent; not from the rumble sink.
  void stop();

 private:
  void run();
  void receiveFrom(int socket);

  const std::string path_;
  const Gamepads::RumbleSink rumble_;
  std::mutex mutex_;
  std::condition_variable changed_;
  int socket_ = -1;
  bool hasTried_ = false;
  bool stopping_ = false;
  std::vector<GamepadStatus> status_;
  std::thread thread_;
};

}  // namespace nestri
