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

  /// The page of `viewer` wants pictures that much later; negative = earlier.
  void report(std::string_view viewer, int64_t laterNs, int64_t now) {
    const std::scoped_lock lock(mutex_);
    if (viewer != viewer_ && !viewer_.empty() && now - reportedAt_ < kSilenceNs)
      return;
    viewer_ = viewer;
    reportedAt_ = now;
    laterNs_ = laterNs;
  }

  /// What was told last and not yet taken.
  int64_t take() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(laterNs_, 0);
  }

 private:
  std::mutex mutex_;
  std::string viewer_;
  int64_t reportedAt_ = 0;
  int64_t laterNs_ = 0;
};

}  // namespace nestri
