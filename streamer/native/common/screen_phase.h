// SPDX-License-Identifier: Apache-2.0
// The capture delay that a player requests, so that frames arrive just before their screen refreshes. With several
// players, the first one is followed until its reports stop. Thread-safe.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

namespace nestri {

class ScreenPhase {
 public:
  /// A page tells every few seconds while it shows pictures.
  static constexpr int64_t kSilenceNs = 10'000'000'000;
  static constexpr int64_t kBetweenClocksNs = 500'000'000;

  /// The page of `viewer` wants pictures that much later; negative = earlier.
  void report(std::string_view viewer, int64_t laterNs, int64_t now) {
    const std::scoped_lock lock(mutex_);
    if (follows(viewer, now))
      laterNs_ = laterNs;
  }

  /// Whether the game is told of this report of the screen's clock. Each one becomes an event, so few are taken.
  bool takesClockOf(std::string_view viewer, int64_t now) {
    const std::scoped_lock lock(mutex_);
    if (!follows(viewer, now) || now < nextClockAt_)
      return false;
    nextClockAt_ = now + kBetweenClocksNs;
    return true;
  }

  /// What was told last and not yet taken.
  int64_t take() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(laterNs_, 0);
  }

 private:
  /// Needs the mutex.
  bool follows(std::string_view viewer, int64_t now) {
    if (viewer != viewer_ && !viewer_.empty() && now - reportedAt_ < kSilenceNs)
      return false;
    viewer_ = viewer;
    reportedAt_ = now;
    return true;
  }

  std::mutex mutex_;
  std::string viewer_;
  int64_t reportedAt_ = 0;
  int64_t laterNs_ = 0;
  int64_t nextClockAt_ = 0;
};

}  // namespace nestri
