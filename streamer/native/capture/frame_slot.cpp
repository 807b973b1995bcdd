// SPDX-License-Identifier: Apache-2.0
#include "frame_slot.h"

#include <algorithm>
#include <utility>

namespace nestri {

using Clock = std::chrono::steady_clock;

void FrameSlot::put(RawFrame frame) {
  FrameSlot* follower = follower_.load();
  if (follower == nullptr)
    return store(std::move(frame));
  // The copy shares the pixels.
  RawFrame copy{BufferPtr(gst_buffer_copy(frame.buffer.get())), share(frame.caps.get()), frame.capturedAt,
                frame.changed, frame.budgetPeriods};
  store(std::move(frame));
  follower->store(std::move(copy));
}

void FrameSlot::store(RawFrame frame) {
  // Freed after the lock is released: freeing a picture may take long.
  std::optional<RawFrame> old;
  {
    const std::scoped_lock lock(mutex_);
    if (frame_ && frame_->changed)
      (Clock::now() < pausedUntil_ ? skipped_ : overtaken_).fetch_add(1, std::memory_order_relaxed);
    old = std::exchange(frame_, std::move(frame));
  }
  changed_.notify_all();
}

std::optional<RawFrame> FrameSlot::take(const Taker& taker) {
  std::unique_lock lock(mutex_);
  while (!taker.interrupted_) {
    const auto resumeAt = std::min(pausedUntil_, takenAt_ + std::chrono::nanoseconds(kRestingNs));
    if (!frame_) {
      changed_.wait(lock);
    } else if (const auto now = Clock::now(); now < resumeAt) {
      changed_.wait_until(lock, resumeAt);
    } else {
      takenAt_ = now;
      return std::exchange(frame_, std::nullopt);
    }
  }
  return std::nullopt;
}

void FrameSlot::pause(std::chrono::milliseconds duration) {
  const std::scoped_lock lock(mutex_);
  pausedUntil_ = std::max(pausedUntil_, Clock::now() + duration);
}

void FrameSlot::interrupt(Taker& taker) {
  const std::scoped_lock lock(mutex_);
  taker.interrupted_ = true;
  changed_.notify_all();
}

void FrameSlot::clear() {
  const std::scoped_lock lock(mutex_);
  frame_.reset();
  pausedUntil_ = {};
}

}  // namespace nestri
