// SPDX-License-Identifier: Apache-2.0
// Decides whether a player is pressing a gamepad in vain. Its owner resets it while a program has the gamepad open.
// Pure.
#pragma once

#include "native/input/gamepad_model.h"

#include <chrono>
#include <optional>

namespace nestri {

class UnreadGamepad {
 public:
  using Clock = std::chrono::steady_clock;
  /// Longer than a game takes to open a gamepad that was just plugged in.
  static constexpr std::chrono::seconds kPatience{3};

  /// Sticks drift, so only buttons and the directional pad count.
  void onInput(const gamepads::State& state, Clock::time_point now) {
    const int32_t* hat = state.axes + gamepads::kAxisCount - 2;
    if (state.buttons == 0 && hat[0] == 0 && hat[1] == 0)
      return;
    firstPressAt_ = firstPressAt_.value_or(now);
    isUnread_ = now - *firstPressAt_ >= kPatience;
  }

  [[nodiscard]] bool isUnread() const { return isUnread_; }

 private:
  std::optional<Clock::time_point> firstPressAt_;
  bool isUnread_ = false;
};

}  // namespace nestri
