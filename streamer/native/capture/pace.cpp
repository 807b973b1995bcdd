// SPDX-License-Identifier: Apache-2.0
#include "pace.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace nestri {
namespace {

/// Drawings that the mean looks back on: a timer that is a little early or late must not change the pace.
constexpr int64_t kRemembered = 16;
/// A longer pause says no more than one of so many periods.
constexpr int64_t kLongestPeriods = 4;

}  // namespace

Pace::Pace(int framerateFps) : fullPeriodNs_(1'000'000'000LL / framerateFps), periodNs_(fullPeriodNs_) {}

void Pace::setHalved(bool halved) {
  const int64_t periodNs = fullPeriodNs_ * (halved ? 2 : 1);
  if (std::exchange(periodNs_, periodNs) == periodNs)
    return;
  // Programs are got to know anew: what was as fast as the stream may be faster now.
  drawings_ = 0;
  betweenNs_ = 0;
}

void Pace::drawn(int64_t at) {
  if (!drawnAt_) {
    drawnAt_ = at;
    return;
  }
  const int64_t betweenNs = std::min(at - *drawnAt_, kLongestPeriods * periodNs_);
  // Some programs draw a picture in several steps.
  if (betweenNs < periodNs_ / 8)
    return;
  drawnAt_ = at;
  drawings_ = std::min(drawings_ + 1, kRemembered);
  betweenNs_ += (betweenNs - betweenNs_) / drawings_;
  spreadNs_ += (std::abs(betweenNs - betweenNs_) - spreadNs_) / drawings_;
  // The mean of a program whose pictures take different times is low now and then, by chance.
  const int64_t surelyNs = betweenNs_ + (isChosen_ ? 0 : spreadNs_ * 3 / 4);
  // A program that is a few percent faster than the stream would wait ever longer for its turn, up to a whole frame.
  const bool isKnown = drawings_ == kRemembered;
  const bool wasChosen = std::exchange(isChosen_, surelyNs < periodNs_ * (isKnown && isChosen_ ? 97 : 94) / 100);
  if (wasChosen && !isChosen_)
    evenAt_ = dueAt_ = at;
}

void Pace::taken(int64_t at) {
  if (!isChosen_) {
    // Half a period of tolerance for uneven programs, and in the long run not much more than the frame rate.
    shiftNs_ = 0;
    evenAt_ = std::max(evenAt_, at) + periodNs_ * 15 / 16;
    dueAt_ = evenAt_ - periodNs_ / 2;
    return;
  }
  const int64_t stepNs = std::clamp(shiftNs_, -periodNs_ / 8, periodNs_ / 8);
  shiftNs_ -= stepNs;
  evenAt_ += periodNs_ + stepNs;
  // After a pause the moments are the same as before it.
  if (const int64_t earliest = at + periodNs_ / 2; evenAt_ < earliest)
    evenAt_ += ((earliest - evenAt_) / periodNs_ + 1) * periodNs_;
  dueAt_ = evenAt_;
}

}  // namespace nestri
