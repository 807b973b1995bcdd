// SPDX-License-Identifier: Apache-2.0
// BGRX to I420, BT.709 limited range, two rows at a time. Uses AVX2 or NEON if available; all implementations produce
// the same bytes. Independent of GStreamer.
#pragma once

#include <cstddef>
#include <cstdint>

namespace nestri {

/// Two rows of a picture, one above the other, and where they go. The last row of an odd picture is its own neighbour.
struct ColourRows {
  const uint8_t* upper;
  const uint8_t* lower;
  int widthPx;
  uint8_t* upperLuma;
  uint8_t* lowerLuma;
  uint8_t* cb;
  uint8_t* cr;
  /// From these pixels to those that are converted next. The CPU's own prefetching stops at the end of each row.
  ptrdiff_t aheadBytes = 0;
};

using ConvertRows = void (*)(const ColourRows& rows);

/// One pixel after the other; runs everywhere.
void convertRowsPlainly(const ColourRows& rows);
/// The fastest way of this processor.
ConvertRows fastestConversion();

}  // namespace nestri
