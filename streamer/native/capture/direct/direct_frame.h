// SPDX-License-Identifier: Apache-2.0
// A frame that a game has converted itself (preload/drawing/direct_protocol.h), and what the encoder does with its
// bytes. The game can change them at any time, so nothing here takes a size or an index from them.
#pragma once

#include "capture/colour_rows.h"
#include "capture/screen_pixels.h"
#include "preload/drawing/direct_protocol.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace nestri {

/// Lent.
struct DirectFrame {
  const uint8_t* first;
  direct::Offer size;

  [[nodiscard]] int widthPx() const { return static_cast<int>(size.widthPx); }
  [[nodiscard]] int heightPx() const { return static_cast<int>(size.heightPx); }
  [[nodiscard]] const uint8_t* luma(int y) const { return first + static_cast<ptrdiff_t>(y) * size.strideBytes(); }
  [[nodiscard]] const uint8_t* cb(int y) const { return luma(heightPx() + y / 2); }
  [[nodiscard]] const uint8_t* cr(int y) const { return cb(y) + size.strideBytes() / 2; }
};

/// Copies the rows `y` and `next` to the planes of `rows`, with the overlay on top.
void copyRows(const DirectFrame& frame, const std::optional<ScreenOverlay>& overlay, int y, int next,
              const ColourRows& rows);

enum class Likeness {
  different,
  /// Both have one colour, as any two unrelated windows may have.
  flat,
  same,
};

/// `screen` is BGRx, and has the frame's size.
Likeness compare(const DirectFrame& frame, const ScreenPixels& screen);

std::vector<uint32_t> toBgrx(const DirectFrame& frame);

}  // namespace nestri
