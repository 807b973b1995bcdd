// SPDX-License-Identifier: Apache-2.0
// How the speaker of `nestri view` catches up.
#include "playback/sound_trimmer.h"

#include <doctest/doctest.h>

namespace nestri::view {
namespace {

/// A device that plays in real time.
struct Playback {
  uint32_t packetMs = 10;
  uint32_t queuedMs = 0;
  uint32_t skippedMs = 0;
  SoundTrimmer trimmer;

  /// For `totalMs`, the packets of each `burstMs` arrive together.
  void receive(uint32_t totalMs, uint32_t burstMs) {
    for (uint32_t ms = 0; ms < totalMs; ms += packetMs) {
      if (ms % burstMs == 0)
        queuedMs -= std::min(queuedMs, burstMs);
      const bool skips = trimmer.skips(queuedMs * SoundTrimmer::kSamplesPerMs, packetMs * SoundTrimmer::kSamplesPerMs);
      (skips ? skippedMs : queuedMs) += packetMs;
    }
  }
};

TEST_CASE("sound is on time again within two seconds of a stall") {
  for (const uint32_t packetMs : {5U, 10U}) {
    Playback playback{.packetMs = packetMs};
    playback.receive(110, 110);
    CHECK(playback.queuedMs == 110);
    playback.receive(2'000, packetMs);
    CHECK(playback.queuedMs == 20 + packetMs);
  }
}

TEST_CASE("steady jitter keeps its buffer and loses no sound") {
  Playback playback;
  for (int i = 0; i < 50; ++i) {
    playback.receive(80, 80);
    playback.receive(400, 10);
  }
  CHECK(playback.skippedMs == 0);
}

}  // namespace
}  // namespace nestri::view
