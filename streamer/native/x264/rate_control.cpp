// SPDX-License-Identifier: Apache-2.0
#include "rate_control.h"

namespace nestri {
namespace {

/// Of a frame's time on the line: a frame that is a third larger than its forecast still makes no other one wait.
constexpr double kShare = 0.75;
/// Everything after a key frame is made of it.
constexpr double kKeyFrameShare = 1.25;
/// While a backlog is worked off.
constexpr double kLeastShare = 0.25;
/// What still blocks get beside movement that could use everything.
constexpr double kStillShare = 0.15;
/// Half of the step in size from one quantizer to the next.
constexpr double kTolerance = 1.08;
/// Two samples of the same scene differ by less than this factor.
constexpr double kAlike = 2;
/// Weight of what went before, against one frame.
constexpr double kMemory = 0.75;
/// A finer quantizer also mends what the one before left, and costs more at first than later.
constexpr int kLargestFall = 2;
/// Frames that a backlog is remembered for: beyond the coarsest quantizer there is nothing to win back.
constexpr double kLongestBacklog = 8;

}  // namespace

RateControl::Plan RateControl::plan(const Frame& frame) {
  const auto& [forecast, isKeyFrame, lineBits, finest] = frame;
  const auto exceeds = [&](const Forecast& one, const Forecast& other) {
    return one[quantizer_] > other[quantizer_] * kAlike + frame.lineBits / 16;
  };
  const bool isHarder = !usual_ || isKeyFrame || exceeds(forecast, *usual_);
  const bool isAlike = !isHarder && !exceeds(*usual_, forecast);
  if (isAlike) {
    std::ranges::transform(*usual_, forecast, usual_->begin(),
                           [](double before, double now) { return before * kMemory + now * (1 - kMemory); });
  } else {
    usual_ = forecast;
  }
  // A few frames of nearly nothing must not teach anything.
  double scale = std::clamp((spent_ + lineBits / 4) / (forecast_ + lineBits / 4), 0.4, 2.5);
  // That one scene was cheaper than it looked says nothing about another.
  if (isHarder)
    scale = isKeyFrame ? 1 : std::clamp(scale, 1.0, 1.25);

  const double wanted =
      std::max(lineBits * (isKeyFrame ? kKeyFrameShare : kShare) - backlog_ / 2, lineBits * kLeastShare);
  const bool isMoving = isAlike && lastBits_ > wanted / 2;
  int quantizer = std::clamp(isMoving ? quantizer_ - kLargestFall : 0, finest, kQuantizers - 1);
  // Where headers alone fill the frame, the coarsest quantizer would ruin the picture to save a little.
  const double most = std::max(wanted * kTolerance / scale, usual_->back() + wanted / 3);
  while ((*usual_)[quantizer] > most)
    ++quantizer;

  quantizer_ = quantizer;
  lineBits_ = lineBits;
  const double spare = std::max(wanted / scale - (*usual_)[quantizer], wanted * kStillShare / scale);
  if (isKeyFrame)
    usual_.reset();
  return {quantizer, spare};
}

void RateControl::spent(double bits, double stillBits) {
  lastBits_ = bits - stillBits;
  backlog_ = std::clamp(backlog_ + bits - lineBits_, 0.0, kLongestBacklog * lineBits_);
  // Nothing is usual after a key frame, and it teaches nothing about the others.
  if (!usual_)
    return;
  spent_ = spent_ * kMemory + bits;
  forecast_ = forecast_ * kMemory + (*usual_)[quantizer_] + stillBits;
}

}  // namespace nestri
