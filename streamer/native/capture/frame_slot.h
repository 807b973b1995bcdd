// SPDX-License-Identifier: Apache-2.0
// A one-frame buffer between producer and encoder; a newer frame replaces an older one. Frames are dropped here, while
// raw, because none may be dropped after the encoder. The producer sets the pace, and learns from the slot whether
// anybody is watching. Thread-safe, for one producer. It outlives encoder pipelines; two overlapping pipelines take
// turns.
#pragma once

#include "native/base/gst_ptr.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>

namespace nestri {

/// Time between frames that only tell that all is well: figures are made each second, and one without a frame means
/// that nothing comes.
inline constexpr int64_t kRestingNs = 500'000'000;
/// How often a resting producer checks for a viewer. A viewer's connection takes longer to open.
inline constexpr std::chrono::milliseconds kWakeInterval{50};

struct RawFrame {
  BufferPtr buffer;
  CapsPtr caps;
  /// When the picture was taken, in nanoseconds of the session's Timeline; equal to the buffer's timestamp.
  int64_t capturedAt = 0;
  /// Whether the picture differs from the producer's last one, as far as it knows.
  bool changed = true;
  /// From FrameBudget.
  double budgetPeriods = 1;
};

class FrameSlot {
 public:
  /// Somebody who takes frames. It is interrupted for itself: another one goes on.
  class Taker {
    friend class FrameSlot;
    /// Guarded by the slot's mutex.
    bool interrupted_ = false;
  };

  explicit FrameSlot(int framerateFps) : periodNs_(1'000'000'000LL / framerateFps) {}

  /// Leaves a frame; one that still lies there is dropped, and counted where it was news.
  void put(RawFrame frame);

  /// `follower` also gets each frame from now on, and must outlive the producer; null = none.
  void setFollower(FrameSlot* follower) { follower_.store(follower); }

  /// Waits for a frame. Nothing is returned only after interrupt() of this taker.
  std::optional<RawFrame> take(const Taker& taker);

  /// Somebody waits for a picture, even if it is the last one again: a key frame is made of the next one.
  void setAwaited(bool awaited) { awaited_.store(awaited); }
  [[nodiscard]] bool isAwaited() const {
    const FrameSlot* follower = follower_.load();
    return awaited_.load() || (follower != nullptr && follower->awaited_.load());
  }
  /// The encoder has made a key frame, requested or not, at this moment of the Timeline.
  void noteKeyFrame(int64_t now) {
    keyFrameAt_.store(now);
    setAwaited(false);
  }
  /// The moment of the last key frame of either rendition.
  [[nodiscard]] int64_t keyFrameAt() const {
    const FrameSlot* follower = follower_.load();
    return std::max(keyFrameAt_.load(), follower == nullptr ? 0 : follower->keyFrameAt_.load());
  }
  /// Whether anybody looks; true at first.
  void setWatched(bool watched) { watched_.store(watched); }
  /// Every second frame is left out: the others may be larger.
  void setHalved(bool halved) { halved_.store(halved); }
  [[nodiscard]] bool isHalved() const { return halved_.load(std::memory_order_relaxed); }
  /// Whether no frame is wanted. The producer then neither captures nor repeats one.
  [[nodiscard]] bool isResting() const { return !watched_.load() && !isAwaited(); }
  /// Time between two frames as it is now.
  [[nodiscard]] int64_t paceNs() const { return periodNs_ * (isHalved() ? 2 : 1); }

  /// Holds frames back for so long from now on, while a queue in the network drains. One frame still passes every
  /// kRestingNs, so that no watchdog takes this for a stall.
  void pause(std::chrono::milliseconds duration);

  /// Makes a waiting or future take() of this taker return nothing.
  void interrupt(Taker& taker);
  /// Drops the waiting frame, so that an encoder that starts late does not begin with an old picture. Ends a pause.
  void clear();

  /// New frames that were overtaken while the encoder was busy.
  [[nodiscard]] uint64_t overtaken() const { return overtaken_.load(std::memory_order_relaxed); }
  /// New frames that were overtaken during a pause.
  [[nodiscard]] uint64_t skipped() const { return skipped_.load(std::memory_order_relaxed); }

 private:
  void store(RawFrame frame);

  const int64_t periodNs_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<RawFrame> frame_;
  std::chrono::steady_clock::time_point takenAt_;
  std::chrono::steady_clock::time_point pausedUntil_;
  std::atomic<FrameSlot*> follower_{nullptr};
  std::atomic<bool> awaited_{false};
  std::atomic<int64_t> keyFrameAt_{0};
  std::atomic<bool> watched_{true};
  std::atomic<bool> halved_{false};
  std::atomic<uint64_t> overtaken_{0};
  std::atomic<uint64_t> skipped_{0};
};

}  // namespace nestri
