// SPDX-License-Identifier: Apache-2.0
// Tracks each frame from encoder input to the socket, to measure latency and detect lost frames. Frames are identified
// by capture time. Keeps only the newest frames and never allocates. Thread-safe.
#pragma once

#include "common/counters.h"

#include <array>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>

namespace nestri {

class FrameTracker {
 public:
  explicit FrameTracker(Counters& counters) : counters_(counters) {}

  /// A raw frame reaches the encoder. All times are in nanoseconds of the session's Timeline.
  void enteredEncoder(int64_t capturedAt, int64_t now);

  struct Encoded {
    /// When the frame had entered the encoder, or -1 if it was not seen entering.
    int64_t enteredAt;
  };
  /// The encoded frame of that capture time comes out. Older frames that did not come out were dropped by the encoder.
  Encoded leftEncoder(int64_t capturedAt, int64_t now, uint64_t bytes);

  /// Waits until that frame or a newer one has come out. False = no frame came out for `limit`.
  bool awaitEncoded(int64_t capturedAt, std::chrono::milliseconds limit);

  /// Its last packet is in the socket.
  void sent(int64_t capturedAt, int64_t now);

  /// Frames captured before `since` are not timed: what waited for the connection says nothing about latency.
  void timeFrom(int64_t since);

 private:
  struct Entry {
    int64_t capturedAt = -1;
    int64_t enteredAt = -1;
    bool left = false;
  };
  /// Two seconds at 60 frames a second; encoders in low-latency mode hold fewer than ten.
  static constexpr size_t kEntries = 128;

  Entry* find(int64_t capturedAt);

  Counters& counters_;
  std::mutex mutex_;
  std::array<Entry, kEntries> entries_{};
  size_t next_ = 0;
  std::condition_variable encoded_;
  int64_t newestEncoded_ = -1;
  int64_t timedSince_ = INT64_MAX;
};

}  // namespace nestri
