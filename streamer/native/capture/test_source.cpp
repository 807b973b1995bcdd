// SPDX-License-Identifier: Apache-2.0
#include "test_source.h"

#include <chrono>
#include <utility>

namespace nestri {

TestSource::TestSource(const ProducerContext& context)
    : context_(context), painter_(context.options.widthPx, context.options.heightPx, context.options.framerateFps) {}

TestSource::~TestSource() {
  stop();
}

Result<void> TestSource::start() {
  thread_ = std::thread([this] { run(); });
  return {};
}

void TestSource::stop() {
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
    wake_.notify_all();
  }
  if (thread_.joinable())
    thread_.join();
}

void TestSource::run() {
  const auto period = std::chrono::nanoseconds(1'000'000'000LL / context_.options.framerateFps);
  auto next = std::chrono::steady_clock::now();
  int64_t putAt = 0;
  std::unique_lock lock(mutex_);
  while (!wake_.wait_until(lock, next, [this] { return stopping_; })) {
    if (context_.slot.isResting()) {
      next = std::chrono::steady_clock::now() + kWakeInterval;
      continue;
    }
    lock.unlock();
    const int64_t capturedAt = context_.timeline.now();
    auto frame = painter_.paint();
    if (!frame) {
      context_.events(ErrorEvent{"producer", "painter", frame.error().message});
      return;
    }
    // Without a duration, like pictures of a desktop: where frames are missing, libvpx takes one for the rate of the
    // stream and exceeds its bitrate by half.
    GST_BUFFER_PTS(frame->get()) = static_cast<GstClockTime>(capturedAt);
    context_.counters.framesCaptured.fetch_add(1, std::memory_order_relaxed);
    context_.counters.lastCapturedAt.store(capturedAt, std::memory_order_relaxed);
    // Half a period of tolerance: the timer is a little early or late.
    if (capturedAt >= putAt + context_.slot.paceNs() - period.count() / 2) {
      context_.slot.put({std::move(*frame), share(painter_.caps()), capturedAt});
      putAt = capturedAt;
    }
    next += period;
    // A machine that was asleep or overloaded does not paint what it missed.
    if (const auto now = std::chrono::steady_clock::now(); next < now)
      next = now;
    lock.lock();
  }
}

}  // namespace nestri
