// SPDX-License-Identifier: Apache-2.0
// Decides which sound packets the speaker skips to catch up after a stall. Pure.
#pragma once

#include <algorithm>
#include <cstdint>

namespace nestri::view {

/// Sound that stayed queued through a whole window is only delay, and is skipped at once. Steady jitter empties the
/// queue within each window, so it keeps its buffer.
class SoundTrimmer {
 public:
  static constexpr uint32_t kSamplesPerMs = 48;

  /// Whether to skip a packet of `length` samples that finds `queued` samples waiting. Both count one channel.
  bool skips(uint32_t queued, uint32_t length) {
    if (excess_ > 0 && queued > kSpare) {
      excess_ -= std::min(excess_, length);
      return true;
    }
    excess_ = 0;
    least_ = std::min(least_, queued);
    watched_ += length;
    if (watched_ >= kWindow) {
      excess_ = least_ - std::min(least_, kSpare);
      least_ = UINT32_MAX;
      watched_ = 0;
    }
    return false;
  }

 private:
  static constexpr uint32_t kSpare = 20 * kSamplesPerMs;
  static constexpr uint32_t kWindow = 750 * kSamplesPerMs;

  uint32_t least_ = UINT32_MAX;
  uint32_t watched_ = 0;
  uint32_t excess_ = 0;
};

}  // namespace nestri::view
