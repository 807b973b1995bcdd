// SPDX-License-Identifier: Apache-2.0
// Touch gestures, as in the web page: tap to click, move to drag, long press for the right button, two fingers to
// scroll. Positions are 0..1 across the video; the caller supplies the time.
#pragma once

#include "native/input/input_sender.h"

#include <cmath>

namespace nestri::view {

class Fingers {
 public:
  explicit Fingers(InputSender& sender) : sender_(sender) {}

  void down(int64_t finger, double x, double y, int64_t nowMs) {
    letGo();
    positions_[finger] = {x, y};
    gesture_ = positions_.size() == 1 ? Gesture::still : Gesture::scrolls;
    dueMs_ = nowMs + kLongPressMs;
    if (gesture_ == Gesture::still)
      sender_.moveTo(x, y);
  }

  void move(int64_t finger, double x, double y) {
    const auto found = positions_.find(finger);
    if (found == positions_.end())
      return;
    const auto [fromX, fromY] = found->second;
    if (gesture_ == Gesture::still) {
      if (std::hypot(x - fromX, y - fromY) < kTremble)
        return;
      hold(BTN_LEFT);
    }
    found->second = {x, y};
    if (gesture_ == Gesture::holds)
      sender_.moveTo(x, y);
    else if (gesture_ == Gesture::scrolls)
      sender_.wheel(kWheelPerFinger * (fromX - x), kWheelPerFinger * (fromY - y));
  }

  void up(int64_t finger, int64_t nowMs) {
    positions_.erase(finger);
    if (gesture_ != Gesture::still)
      return letGo();
    hold(BTN_LEFT);
    gesture_ = Gesture::clicks;
    dueMs_ = nowMs + kClickMs;
  }

  /// Does what is due, and says in how many milliseconds it wants to be called again.
  int tick(int64_t nowMs) {
    if (gesture_ != Gesture::still && gesture_ != Gesture::clicks)
      return INT32_MAX;
    if (nowMs < dueMs_)
      return static_cast<int>(dueMs_ - nowMs);
    gesture_ == Gesture::still ? hold(BTN_RIGHT) : letGo();
    return INT32_MAX;
  }

 private:
  enum class Gesture { none, still, holds, clicks, scrolls };
  static constexpr int kLongPressMs = 500;
  /// Longer than a game takes from one look at its mouse to the next.
  static constexpr int kClickMs = 50;
  static constexpr double kTremble = 0.01;
  /// Two fingers over the whole picture turn 20 notches.
  static constexpr double kWheelPerFinger = 10 * 120;

  void hold(uint16_t button) {
    gesture_ = Gesture::holds;
    sender_.press(button_ = button, true);
  }

  void letGo() {
    gesture_ = Gesture::none;
    sender_.press(button_, false);
  }

  InputSender& sender_;
  std::map<int64_t, std::pair<double, double>> positions_;
  Gesture gesture_ = Gesture::none;
  uint16_t button_ = 0;
  int64_t dueMs_ = 0;
};

}  // namespace nestri::view
