// SPDX-License-Identifier: Apache-2.0
// Chooses the quantizer of each frame, so that it has left the line when the next one comes. Nothing is saved up: bits
// that an easy picture left over would make a later one late. Pure; for one thread.
#pragma once

#include "size_forecast.h"

#include <optional>

namespace nestri {

class RateControl {
 public:
  struct Frame {
    /// Of the blocks that have changed.
    const Forecast& forecast;
    bool isKeyFrame;
    /// What the line carries in the time of one frame.
    double lineBits;
    /// It gets no lower quantizer.
    int finest;
  };
  struct Plan {
    int quantizer;
    /// What still blocks may take, as it is forecast.
    double spareBits;
  };

  Plan plan(const Frame& frame);
  /// What the frame took that was planned last, and what was forecast for the still blocks in it.
  void spent(double bits, double stillBits);

 private:
  /// Bits that frames took, and that were forecast for them; older ones count less.
  double spent_ = 0;
  double forecast_ = 0;
  /// The mean of the last forecasts, while they are alike: each is made of a small sample.
  std::optional<Forecast> usual_;
  /// Bits of earlier frames that are still on their way.
  double backlog_ = 0;
  // Of the last frame.
  int quantizer_ = kQuantizers - 1;
  double lineBits_ = 0;
  /// Without those of still blocks.
  double lastBits_ = 0;
};

}  // namespace nestri
