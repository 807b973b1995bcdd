// SPDX-License-Identifier: Apache-2.0
// Forwards captured frames, and repeats the last one while the desktop is idle: at the frame rate for one second, so
// the encoder can refine it, then twice a second, so idleness is not mistaken for a stall. It repeats at once if a
// consumer is waiting for a frame. For one thread.
#pragma once

#include "frame_budget.h"
#include "pace.h"
#include "producer.h"

#include <cstdint>

namespace nestri {

class FrameFeed {
 public:
  explicit FrameFeed(const ProducerContext& context);

  /// A picture is taken now: `pace` says when the next one is due, which players may have moved.
  void keep(Pace& pace, int64_t now);
  /// Hands on a picture that was taken at `capturedAt`.
  void give(BufferPtr frame, GstCaps* caps, int64_t capturedAt);
  /// Nanoseconds until the last one is due again; 0 or less = now.
  [[nodiscard]] int64_t repeatsIn() const;
  void repeat();

  [[nodiscard]] bool isEmpty() const { return !last_; }
  /// Lets go of the last picture's memory.
  void clear() { last_.reset(); }

 private:
  void put(BufferPtr frame, int64_t capturedAt, bool changed);

  const ProducerContext& context_;
  const int64_t periodNs_;
  FrameBudget budget_;
  BufferPtr last_;
  CapsPtr caps_;
  int64_t changedAt_ = 0;
  /// Time without a new picture after which the last one is given again.
  int64_t silenceNs_ = 0;
  int64_t putAt_ = 0;
};

}  // namespace nestri
