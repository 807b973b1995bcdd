// SPDX-License-Identifier: Apache-2.0
// Atomic counters of the streaming threads. Any thread may increment them; stats() reads them without a lock.
#pragma once

#include "percentiles.h"

#include <atomic>
#include <cstdint>

namespace nestri {

struct Counters {
  std::atomic<uint64_t> framesCaptured{0};
  /// Captured frames that a game has handed over directly, and whether it does so now.
  std::atomic<uint64_t> framesDirect{0};
  std::atomic<bool> isDirect{false};
  std::atomic<uint64_t> framesEncoded{0};
  std::atomic<uint64_t> bytesEncoded{0};
  std::atomic<uint64_t> largestFrameBytes{0};
  std::atomic<uint64_t> droppedByEncoder{0};
  std::atomic<uint64_t> droppedWhenSending{0};
  /// Pictures that a faster program had already replaced when one was due.
  std::atomic<uint64_t> passedOver{0};
  /// Whether the producer chooses the moment of each picture, because programs draw faster than the stream.
  std::atomic<bool> choosesMoment{false};
  std::atomic<uint64_t> audioPackets{0};
  /// Timeline moment of the newest frame at each stage, or -1.
  std::atomic<int64_t> lastCapturedAt{-1};
  std::atomic<int64_t> lastEncodedAt{-1};
  std::atomic<int64_t> lastSentAt{-1};
  SampleWindow encodeTimes;
  SampleWindow captureToSendTimes;
};

/// Raises `maximum` to `value` if that is larger.
inline void raiseTo(std::atomic<uint64_t>& maximum, uint64_t value) {
  uint64_t seen = maximum.load(std::memory_order_relaxed);
  while (seen < value && !maximum.compare_exchange_weak(seen, value, std::memory_order_relaxed)) {
  }
}

}  // namespace nestri
