// SPDX-License-Identifier: Apache-2.0
// Spreads the packets of a large frame over time, so that they fit the buffers of routers and of the relay. Ordinary
// frames are within the burst and never wait. Pure; times are nanoseconds.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <utility>

namespace nestri {

class Pacer {
 public:
  /// Less than a receive buffer of Linux's default size holds.
  static constexpr double kBurstBytes = 80'000;
  /// 80 Mbit/s, which a 100 Mbit/s interface carries.
  static constexpr double kMinBytesPerSecond = 10e6;

  /// How many bytes may be sent now.
  double allowance(int64_t now) {
    const double seconds = static_cast<double>(now - std::exchange(updatedAt_, now)) / 1e9;
    recentBytes_ *= std::exp(-seconds);
    allowance_ = std::min(kBurstBytes, allowance_ + seconds * std::max(kMinBytesPerSecond, kHeadroom * recentBytes_));
    return allowance_;
  }

  void sent(size_t bytes) {
    allowance_ -= static_cast<double>(bytes);
    recentBytes_ += static_cast<double>(bytes);
  }

 private:
  /// Times the stream's own rate: an average frame takes a quarter of its interval at most.
  static constexpr double kHeadroom = 4;

  double allowance_ = kBurstBytes;
  /// Of about the last second.
  double recentBytes_ = 0;
  int64_t updatedAt_ = 0;
};

}  // namespace nestri
