// SPDX-License-Identifier: Apache-2.0
// Decides when an encoder's rate-control buffer changes its size. Pure.
#pragma once

#include <algorithm>

namespace nestri {

/// The buffer has 1.5 frames. Beyond this it holds less than one, and the encoder cannot reach its bitrate.
inline constexpr double kOutgrownFactor = 1.5;

/// For an element that reopens its session, with a key frame, whenever the buffer changes. Returns the bitrate for
/// which to size the buffer that is now sized for `sizedKbps`. `reopensAnyway` is true at a resize.
inline double bufferBitrate(double sizedKbps, double bitrateKbps, double maxKbps, bool reopensAnyway) {
  // A recovering line then needs one or two more key frames, not one for each step.
  constexpr double kHeadroomFactor = 3;
  if (reopensAnyway)
    return bitrateKbps;
  if (bitrateKbps <= sizedKbps * kOutgrownFactor)
    return sizedKbps;
  return std::clamp(maxKbps, bitrateKbps, bitrateKbps * kHeadroomFactor);
}

}  // namespace nestri
