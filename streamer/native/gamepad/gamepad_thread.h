// SPDX-License-Identifier: Apache-2.0
// Code shared by socket and uinput gamepads. A gamepad is plugged in on its first input. One thread reads force
// feedback from games and forwards it to the players.
#pragma once

#include "gamepad_motors.h"
#include "gamepads.h"
#include "native/base/error.h"
#include "native/base/monotonic.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

namespace nestri {

/// A pad that is plugged in until it is destroyed.
struct PluggedGamepad {
  GamepadOwner owner;
  GamepadMotors motors;
};

/// `Pad` is a PluggedGamepad with
///   Folder                                                     what all of them share, made from the folder's name
///   static Result<std::unique_ptr<Pad>> plugIn(Folder&, int)   plugs in the one with that number
///   void move(const gamepads::State&)                              tells games how it is now
///   int64_t look(int64_t nowMs, std::vector<pollfd>& sockets)  hears what games have done, adds the sockets by which
///                                                              they do more, returns when to look again without
///   int readers() const                                        how many times games have it open
/// and without virtual functions: a player waits for move().
template <typename Gamepad>
class GamepadThread final : public Gamepads {
 public:
  GamepadThread(std::string folder, RumbleSink rumble, ErrorSink onError)
      : folder_(emptied(std::move(folder))), rumble_(std::move(rumble)), onError_(std::move(onError)),
        wake_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)), thread_([this] { run(); }) {}
  ~GamepadThread() override {
    stop();
    close(wake_);
  }
  GamepadThread(const GamepadThread&) = delete;
  GamepadThread& operator=(const GamepadThread&) = delete;

  void set(int number, const GamepadOwner& owner, const gamepads::State& state) override {
    const std::scoped_lock lock(mutex_);
    std::unique_ptr<Gamepad>& gamepad = gamepads_[static_cast<size_t>(number)];
    if (stopping_ || (!gamepad && !plugIn(gamepad, number)))
      return;
    gamepad->owner = owner;
    gamepad->move(state);
  }

  void stop() override {
    stopping_ = true;
    eventfd_write(wake_, 1);
    if (thread_.joinable())
      thread_.join();
    // Others would see them for as long as this object is there, and the next server has its own by the same names.
    const std::scoped_lock lock(mutex_);
    gamepads_ = {};
  }

  [[nodiscard]] std::vector<int> readers() override {
    const std::scoped_lock lock(mutex_);
    std::vector<int> counts;
    for (const auto& gamepad : gamepads_)
      counts.push_back(gamepad ? gamepad->readers() : -1);
    return counts;
  }

 private:
  /// Without what a process has left there that crashed: pads that nobody plays.
  static std::string emptied(std::string folder) {
    std::error_code error;
    for (std::filesystem::directory_iterator left(folder, error), end; !error && left != end; left.increment(error))
      unlink(left->path().c_str());
    return folder;
  }

  bool plugIn(std::unique_ptr<Gamepad>& gamepad, int number) {
    auto made = Gamepad::plugIn(folder_, number);
    const bool hadFailed = std::exchange(hasFailed_, !made);
    if (!made) {
      if (!hadFailed)
        onError_("no gamepad can be plugged in " + made.error().message);
      return false;
    }
    gamepad = std::move(*made);
    eventfd_write(wake_, 1);
    return true;
  }

  void run() {
    while (!stopping_) {
      std::vector<pollfd> sockets{{wake_, POLLIN, 0}};
      const int64_t wakeAt = service(sockets);
      const int64_t timeout = wakeAt == INT64_MAX ? -1 : std::max<int64_t>(0, wakeAt - monotonicMs());
      poll(sockets.data(), sockets.size(), static_cast<int>(timeout));
      eventfd_t woken = 0;
      eventfd_read(wake_, &woken);
    }
  }

  int64_t service(std::vector<pollfd>& sockets) {
    std::vector<Rumble> update;
    int64_t wakeAt = INT64_MAX;
    std::unique_lock lock(mutex_);
    const int64_t now = monotonicMs();
    for (const auto& gamepad : gamepads_) {
      if (!gamepad)
        continue;
      wakeAt = std::min(wakeAt, gamepad->service(now, sockets));
      if (const auto rumble = gamepad->motors.due(gamepad->owner, now))
        update.push_back(*rumble);
      wakeAt = std::min(wakeAt, gamepad->motors.dueAtMs().value_or(wakeAt));
    }
    lock.unlock();
    for (const Rumble& rumble : update)
      rumble_(rumble);
    return wakeAt;
  }

  typename Gamepad::Folder folder_;
  const RumbleSink rumble_;
  const ErrorSink onError_;
  bool hasFailed_ = false;
  std::mutex mutex_;
  std::array<std::unique_ptr<Gamepad>, gamepads::kMaxGamepads> gamepads_;
  const int wake_;
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

}  // namespace nestri
