// SPDX-License-Identifier: Apache-2.0
// Follows the rate at which a game draws, so that a game with fewer frames than its room still gets the whole bitrate.
// The budget rises slowly, and falls within three frames. Pure; for one thread. Times are nanoseconds of one clock.
#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <utility>

namespace nestri {

class FrameBudget {
 public:
  explicit FrameBudget(int framerateFps)
      : framerateFps_(framerateFps), maxPeriods_(std::max(1.0, framerateFps / kSlowestFps)) {}

  /// Takes a new frame, and returns for how many of the room's frame periods it may fill the connection; at least 1.
  double next(int64_t capturedAt) {
    const double seconds = static_cast<double>(capturedAt - std::exchange(capturedAt_, capturedAt)) / 1e9;
    recent_ = {recent_[1], recent_[2], std::min(seconds, kLongestSeconds) * framerateFps_};
    sum_ += recent_[2];
    if (const double lately = (recent_[0] + recent_[1] + recent_[2]) / 3; lately < periods_ * kFasterShare)
      settle(lately);
    else if (++frames_ == kFrames)
      settle(sum_ / kFrames);
    return periods_;
  }

 private:
  /// A larger frame takes longer to send. None gets more bits than in a room of this rate.
  static constexpr double kSlowestFps = 30;
  /// A longer interval counts as this one, so that a hiccup does not look like a slow game.
  static constexpr double kLongestSeconds = 0.045;
  static constexpr int kFrames = 16;
  /// Intervals of a steady game vary by less than this.
  static constexpr double kFasterShare = 0.8;
  /// One hiccup in kFrames stays below it, and 50 frames/s in a room of 60 are above.
  static constexpr double kMinGain = 1.15;
  /// Each change reconfigures a hardware encoder.
  static constexpr double kMinChange = 0.04;

  void settle(double measured) {
    const double periods = measured < kMinGain ? 1 : std::min(measured, maxPeriods_);
    if (std::abs(periods / periods_ - 1) > kMinChange)
      periods_ = periods;
    sum_ = 0;
    frames_ = 0;
  }

  const double framerateFps_;
  const double maxPeriods_;
  int64_t capturedAt_ = 0;
  /// The last intervals, and the sum of the last `frames_`, in periods.
  std::array<double, 3> recent_{};
  double sum_ = 0;
  int frames_ = 0;
  double periods_ = 1;
};

}  // namespace nestri
