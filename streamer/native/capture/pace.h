// SPDX-License-Identifier: Apache-2.0
// Decides when to capture the next frame. If a program draws at or below the stream's frame rate, each frame is
// captured as soon as it is drawn. If it draws faster, the newest frame is captured once per frame interval, timed to
// arrive just before the player's screen refreshes. Pure; for one thread. Times are nanoseconds of one clock.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

namespace nestri {

class Pace {
 public:
  explicit Pace(int framerateFps);

  /// Something was drawn. Each drawing since the last call was told, unless lose() was called between.
  void drawn(int64_t at);
  /// Nobody listens to drawings until the next one that is told.
  void lose() { drawnAt_.reset(); }
  /// A picture was taken: the next one is due later.
  void taken(int64_t at);
  /// Pictures are wanted half as often from now on, or as often as at first.
  void setHalved(bool halved);
  /// Moves all pictures to come, a little with each; negative = earlier. Without effect where programs set the pace.
  void shift(int64_t laterNs) { shiftNs_ += laterNs; }

  [[nodiscard]] int64_t dueAt() const { return dueAt_; }
  /// The next drawing after this moment is probably the last one before dueAt().
  [[nodiscard]] int64_t lastChanceAt() const { return dueAt_ - std::min(betweenNs_, periodNs_ / 2); }
  /// Whether the moment of a picture is chosen here. So it is where nobody tells of drawings.
  [[nodiscard]] bool isChosen() const { return isChosen_; }

 private:
  const int64_t fullPeriodNs_;
  int64_t periodNs_;
  std::optional<int64_t> drawnAt_;
  /// Mean time between two drawings, how far from it they are on average, and of how many.
  int64_t betweenNs_ = 0;
  int64_t spreadNs_ = 0;
  int64_t drawings_ = 0;
  bool isChosen_ = true;
  int64_t shiftNs_ = 0;
  /// When the next picture would come at an even pace.
  int64_t evenAt_ = 0;
  int64_t dueAt_ = INT64_MIN;
};

}  // namespace nestri
