// SPDX-License-Identifier: Apache-2.0
// What both kinds of gamepads do alike: they are plugged in when a player first moves them, and a thread, which sleeps
// otherwise, hears what games do with them and lets players feel it.
#pragma once

#include "game_pads.h"
#include "native/base/error.h"
#include "native/base/monotonic.h"
#include "pad_motors.h"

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
struct PluggedPad {
  PadOwner owner;
  PadMotors motors;
};

/// `Pad` is a PluggedPad with
///   Folder                                                     what all of them share, made from the folder's name
///   static Result<std::unique_ptr<Pad>> plugIn(Folder&, int)   plugs in the one with that number
///   void move(const pads::State&)                              tells games how it is now
///   int64_t look(int64_t nowMs, std::vector<pollfd>& sockets)  hears what games have done, adds the sockets by which
///                                                              they do more, returns when to look again without
///   int readers() const                                        how many times games have it open
/// and without virtual functions: a player waits for move().
template <typename Pad>
class PadThread final : public GamePads {
 public:
  PadThread(std::string folder, RumbleSink rumble, TroubleSink trouble)
      : folder_(emptied(std::move(folder))), rumble_(std::move(rumble)), trouble_(std::move(trouble)),
        wake_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)), thread_([this] { run(); }) {}
  ~PadThread() override {
    stop();
    close(wake_);
  }
  PadThread(const PadThread&) = delete;
  PadThread& operator=(const PadThread&) = delete;

  void set(int number, const PadOwner& owner, const pads::State& state) override {
    const std::scoped_lock lock(mutex_);
    std::unique_ptr<Pad>& pad = pads_[static_cast<size_t>(number)];
    if (stopping_ || (!pad && !plugIn(pad, number)))
      return;
    pad->owner = owner;
    pad->move(state);
  }

  void unplug(int number) override {
    const std::scoped_lock lock(mutex_);
    pads_[static_cast<size_t>(number)].reset();
    eventfd_write(wake_, 1);
  }

  void stop() override {
    stopping_ = true;
    eventfd_write(wake_, 1);
    if (thread_.joinable())
      thread_.join();
    // Others would see them for as long as this object is there, and the next stream has its own by the same names.
    const std::scoped_lock lock(mutex_);
    pads_ = {};
  }

  [[nodiscard]] std::vector<int> readers() override {
    const std::scoped_lock lock(mutex_);
    std::vector<int> counts;
    for (const auto& pad : pads_)
      counts.push_back(pad ? pad->readers() : -1);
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

  bool plugIn(std::unique_ptr<Pad>& pad, int number) {
    auto made = Pad::plugIn(folder_, number);
    const bool wasTroubled = std::exchange(isTroubled_, !made);
    if (!made) {
      if (!wasTroubled)
        trouble_("no gamepad can be plugged in " + made.error().message);
      return false;
    }
    pad = std::move(*made);
    eventfd_write(wake_, 1);
    return true;
  }

  void run() {
    while (!stopping_) {
      std::vector<pollfd> sockets{{wake_, POLLIN, 0}};
      const int64_t wakeAt = look(sockets);
      const int64_t patience = wakeAt == INT64_MAX ? -1 : std::max<int64_t>(0, wakeAt - monotonicMs());
      poll(sockets.data(), sockets.size(), static_cast<int>(patience));
      eventfd_t woken = 0;
      eventfd_read(wake_, &woken);
    }
  }

  int64_t look(std::vector<pollfd>& sockets) {
    std::vector<Rumble> told;
    int64_t wakeAt = INT64_MAX;
    std::unique_lock lock(mutex_);
    const int64_t now = monotonicMs();
    for (const auto& pad : pads_) {
      if (!pad)
        continue;
      wakeAt = std::min(wakeAt, pad->look(now, sockets));
      if (const auto rumble = pad->motors.due(pad->owner, now))
        told.push_back(*rumble);
      wakeAt = std::min(wakeAt, pad->motors.dueAtMs().value_or(wakeAt));
    }
    lock.unlock();
    for (const Rumble& rumble : told)
      rumble_(rumble);
    return wakeAt;
  }

  typename Pad::Folder folder_;
  const RumbleSink rumble_;
  const TroubleSink trouble_;
  bool isTroubled_ = false;
  std::mutex mutex_;
  std::array<std::unique_ptr<Pad>, pads::kMostPads> pads_;
  const int wake_;
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

}  // namespace nestri
