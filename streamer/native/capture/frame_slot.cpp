// SPDX-License-Identifier: Apache-2.0
#include "frame_slot.h"

#include <utility>

namespace nestri {

void FrameSlot::put(RawFrame frame) {
  // Freed after the lock is released: freeing a picture may take long.
  std::optional<RawFrame> old;
  {
    const std::scoped_lock lock(mutex_);
    if (frame_ && frame_->changed)
      overtaken_.fetch_add(1, std::memory_order_relaxed);
    old = std::exchange(frame_, std::move(frame));
  }
  changed_.notify_all();
}

std::optional<RawFrame> FrameSlot::take(const Taker& taker) {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [&] { return taker.interrupted_ || frame_; });
  return taker.interrupted_ ? std::nullopt : std::exchange(frame_, std::nullopt);
}

void FrameSlot::interrupt(Taker& taker) {
  const std::scoped_lock lock(mutex_);
  taker.interrupted_ = true;
  changed_.notify_all();
}

void FrameSlot::clear() {
  const std::scoped_lock lock(mutex_);
  frame_.reset();
}

}  // namespace nestri
