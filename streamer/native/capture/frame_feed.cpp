// SPDX-License-Identifier: Apache-2.0
#include "frame_feed.h"

#include <algorithm>
#include <utility>

namespace nestri {
namespace {

/// Periods without a new picture after which the last one is given again, at least. A repeated frame that comes just
/// before a new one takes its place: games of 59, 50 and 30 frames a second must not meet with it.
constexpr int64_t kSilentPeriods = 3;
/// A game that draws this slowly, and no slower, needs the processor for itself: it is waited for half as long again as
/// its last picture took.
constexpr int64_t kSlowestGameNs = 1'000'000'000;
/// An encoder that keeps its bitrate needs so long for a picture that was hard to encode in motion.
constexpr int64_t kSharpenNs = 1'000'000'000;

}  // namespace

FrameFeed::FrameFeed(const ProducerContext& context)
    : context_(context), periodNs_(1'000'000'000LL / context.options.framerateFps),
      budget_(context.options.framerateFps) {}

void FrameFeed::keep(Pace& pace, int64_t now) {
  pace.shift(context_.phase.take());
  pace.setHalved(context_.slot.isHalved());
  pace.taken(now);
  context_.counters.choosesMoment.store(pace.isChosen(), std::memory_order_relaxed);
}

void FrameFeed::give(BufferPtr frame, GstCaps* caps, int64_t capturedAt) {
  if (!caps_ || gst_caps_is_equal(caps_.get(), caps) == FALSE) {
    context_.events(TransitionEvent{"capture", capsText(caps_.get()), capsText(caps)});
    caps_ = share(caps);
  }
  last_.reset(gst_buffer_copy(frame.get()));
  const int64_t now = context_.timeline.now();
  const int64_t took = now - changedAt_;
  silenceNs_ = std::max(kSilentPeriods * periodNs_, took > kSlowestGameNs ? 0 : took * 3 / 2);
  changedAt_ = now;
  put(std::move(frame), capturedAt, true);
}

int64_t FrameFeed::repeatsIn() const {
  const int64_t now = context_.timeline.now();
  if (context_.slot.isAwaited())
    return putAt_ + periodNs_ - now;
  // A key frame loses the detail that earlier repetitions had added.
  const int64_t sharpAt = std::max(changedAt_, context_.slot.keyFrameAt()) + kSharpenNs;
  const int64_t dueAt = putAt_ + (now < sharpAt ? context_.slot.paceNs() : kRestingNs);
  return std::max(dueAt, changedAt_ + silenceNs_) - now;
}

void FrameFeed::repeat() {
  put(BufferPtr(gst_buffer_copy(last_.get())), context_.timeline.now(), false);
}

void FrameFeed::put(BufferPtr frame, int64_t capturedAt, bool changed) {
  GST_BUFFER_PTS(frame.get()) = static_cast<GstClockTime>(std::max<int64_t>(0, capturedAt));
  putAt_ = context_.timeline.now();
  context_.counters.framesCaptured.fetch_add(1, std::memory_order_relaxed);
  context_.counters.lastCapturedAt.store(putAt_, std::memory_order_relaxed);
  // Repeated frames come at the room's own rate.
  const double budgetPeriods = changed ? budget_.next(capturedAt) : 1;
  context_.slot.put({std::move(frame), share(caps_.get()), capturedAt, changed, budgetPeriods});
}

}  // namespace nestri
