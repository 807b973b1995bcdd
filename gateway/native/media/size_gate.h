// SPDX-License-Identifier: Apache-2.0
// Holds video back until the room has changed to the app's size. Some apps crash on a frame of any other size.
#pragma once

#include "coded_size.h"

namespace nestri::gateway {

class SizeGate {
 public:
  /// Lets everything pass.
  SizeGate() = default;
  explicit SizeGate(CodedSize expected) : expected_(expected) {}

  /// Whether this key frame, and so the frames after it, may go to the app.
  bool admits(const Frame& keyFrame, int64_t nowUs) {
    if (!expected_ || codedSize(keyFrame).value_or(*expected_) == *expected_) {
      closedUs_.reset();
      return true;
    }
    if (!closedUs_)
      closedUs_ = nowUs;
    return nowUs - *closedUs_ >= kPatienceUs;
  }

 private:
  /// Some GPUs can only pad a size. Most apps cope with that, and all give up after 10 s without video.
  static constexpr int64_t kPatienceUs = 6'000'000;

  std::optional<CodedSize> expected_;
  std::optional<int64_t> closedUs_;
};

}  // namespace nestri::gateway
