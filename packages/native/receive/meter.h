// SPDX-License-Identifier: Apache-2.0
// Per-stage counters and last-activity times, and the latencies of frames and input. Thread-safe.
#pragma once

#include "native/base/monotonic.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <mutex>
#include <utility>
#include <vector>

namespace nestri {

struct Stage {
  void pass() {
    ++count;
    lastMs = monotonicMs();
  }
  std::atomic<uint64_t> count{0};
  std::atomic<int64_t> lastMs{-1};
};

/// What its packets say of a frame.
struct FrameInfo {
  uint32_t rtpTimestamp = 0;
  /// By the clock of the room's machine; 0 = not told.
  double capturedUnixMs = 0;
};

class Meter {
 public:
  struct Times {
    std::vector<double> decodeMs, glassMs, photonMs;
  };

  Stage packets, frames, decoded, shown;
  std::atomic<uint64_t> bytes{0}, keyFrames{0};

  /// From here on a frame is known by the time of its arrival.
  void onFrame(int64_t arrivedNs, FrameInfo info) {
    const std::scoped_lock lock(mutex_);
    keep(frames_, {arrivedNs, info});
  }

  /// `begunNs`: when the frame arrived, or the first of its slices. The time until the last one is not the decoder's.
  void onDecoded(int64_t begunNs) {
    decoded.pass();
    const std::scoped_lock lock(mutex_);
    const auto frame = std::ranges::lower_bound(frames_, begunNs, {}, [](const auto& known) { return known.first; });
    keep(times_.decodeMs, msSince(frame != frames_.end() ? frame->first : begunNs));
  }

  void onPress(uint32_t seq) {
    const std::scoped_lock lock(mutex_);
    keep(presses_, {seq, monotonicNs()});
  }

  /// The room names the first frame after input `seq`.
  void onEcho(uint32_t rtpTimestamp, uint32_t seq) {
    const std::scoped_lock lock(mutex_);
    for (const auto& [pressed, atNs] : presses_) {
      if (pressed == seq)
        keep(echoes_, {rtpTimestamp, atNs});
    }
  }

  void onShown(int64_t arrivedNs) {
    shown.pass();
    const std::scoped_lock lock(mutex_);
    while (!frames_.empty() && frames_.front().first < arrivedNs)
      frames_.pop_front();
    if (frames_.empty())
      return;
    const FrameInfo info = frames_.front().second;
    const std::chrono::duration<double, std::milli> now = std::chrono::system_clock::now().time_since_epoch();
    if (info.capturedUnixMs > 0)
      keep(times_.glassMs, now.count() - info.capturedUnixMs);
    std::erase_if(echoes_, [&](const auto& echo) {
      constexpr uint32_t second = 90'000;
      const bool isShown = info.rtpTimestamp - echo.first < second;
      if (isShown)
        keep(times_.photonMs, msSince(echo.second));
      return isShown;
    });
  }

  /// Since the last call.
  Times take() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(times_, {});
  }

 private:
  static double msSince(int64_t ns) { return static_cast<double>(monotonicNs() - ns) / 1e6; }

  template <typename List>
  static void keep(List& list, typename List::value_type item) {
    if (list.size() >= 256)
      list.erase(list.begin());
    list.push_back(item);
  }

  std::mutex mutex_;
  std::deque<std::pair<int64_t, FrameInfo>> frames_;
  std::deque<std::pair<uint32_t, int64_t>> presses_, echoes_;
  Times times_;
};

}  // namespace nestri
