// SPDX-License-Identifier: Apache-2.0
// How many bits macroblocks will take in H.264 with each quantizer, before they are encoded. A few of them are treated
// as an encoder would treat them, and their coefficients are counted: each one that a quantizer leaves costs about the
// same, whatever the picture shows (He and Mitra's rho domain). So it needs no earlier picture of the same kind, and
// holds for a cut, a key frame and a picture at rest alike. Pure; for one thread.
#pragma once

#include "planes.h"

#include <span>
#include <vector>

namespace nestri {

/// Bits by quantizer; never rises.
using Forecast = std::array<double, kQuantizers>;

class SizeForecast {
 public:
  explicit SizeForecast(Grid grid);

  /// Of `blocks` together. `reference` is the picture before as a decoder has it; null for a key frame.
  Forecast of(std::span<const int> blocks, const Planes& source, const Planes* reference);
  /// Of one macroblock that has not moved.
  [[nodiscard]] double ofStill(int block, const Planes& source, const Planes& reference, int quantizer) const;

 private:
  struct Offset {
    int x = 0;
    int y = 0;
    bool operator==(const Offset&) const = default;
  };
  struct Match {
    Offset motion;
    /// Sum of the differences that it leaves.
    int difference;
  };

  /// Where a macroblock is looked at: one at the edge further inside, so that it is whole.
  [[nodiscard]] Offset placeOf(int block) const;
  Match search(Offset place, const Plane& source, const Plane& reference);

  const Grid grid_;
  /// What was found last in each part of the picture, and anywhere.
  std::vector<Offset> motions_;
  Offset lastMotion_;
  uint32_t chance_ = 1;
};

}  // namespace nestri
