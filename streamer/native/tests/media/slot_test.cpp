// SPDX-License-Identifier: Apache-2.0
// The slot between producer and encoder.

#include <doctest/doctest.h>

#include <algorithm>
#include <thread>
#include <vector>

#include "capture/frame_slot.h"

using namespace nestri;

namespace {

constexpr int64_t kMs = 1'000'000;

RawFrame frameAt(int64_t capturedAt) {
  return {BufferPtr(gst_buffer_new()), nullptr, capturedAt};
}

}  // namespace

TEST_CASE("the slot gives out the newest frame and counts the one that was overtaken") {
  FrameSlot slot(60);
  slot.put(frameAt(0));
  slot.put(frameAt(17 * kMs));
  const auto taken = slot.take(FrameSlot::Taker());
  REQUIRE(taken);
  CHECK(taken->capturedAt == 17 * kMs);
  CHECK(slot.overtaken() == 1);
}

TEST_CASE("a pause skips frames, but lets one pass before a watchdog would notice") {
  FrameSlot slot(60);
  slot.put(frameAt(0));
  const auto start = std::chrono::steady_clock::now();
  REQUIRE(slot.take(FrameSlot::Taker()));
  slot.pause(std::chrono::hours(1));
  slot.put(frameAt(17 * kMs));
  slot.put(frameAt(33 * kMs));
  CHECK(slot.take(FrameSlot::Taker())->capturedAt == 33 * kMs);
  CHECK(std::chrono::steady_clock::now() - start >= std::chrono::nanoseconds(kRestingNs));
  CHECK(slot.skipped() == 1);
  CHECK(slot.overtaken() == 0);
}

TEST_CASE("a repeated picture that is overtaken is no loss") {
  FrameSlot slot(60);
  RawFrame repeated = frameAt(0);
  repeated.changed = false;
  slot.put(std::move(repeated));
  slot.put(frameAt(2 * kMs));
  CHECK(slot.take(FrameSlot::Taker())->capturedAt == 2 * kMs);
  CHECK(slot.overtaken() == 0);
}

TEST_CASE("a waiting taker is woken by a frame and by its own interruption, and another one goes on") {
  FrameSlot slot(60);
  FrameSlot::Taker taker;
  FrameSlot::Taker other;
  std::thread producer([&slot] { slot.put(frameAt(5)); });
  CHECK(slot.take(taker).has_value());
  producer.join();
  std::thread closer([&] { slot.interrupt(taker); });
  CHECK_FALSE(slot.take(taker).has_value());
  closer.join();
  CHECK_FALSE(slot.take(taker).has_value());
  slot.put(frameAt(60 * kMs));
  CHECK(slot.take(other).has_value());
}

TEST_CASE("no frame is wanted while nobody watches and nobody waits") {
  FrameSlot slot(60);
  CHECK_FALSE(slot.isResting());
  slot.setWatched(false);
  CHECK(slot.isResting());
  slot.setAwaited(true);
  CHECK_FALSE(slot.isResting());
}
