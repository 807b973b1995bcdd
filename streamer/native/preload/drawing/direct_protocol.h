// SPDX-License-Identifier: Apache-2.0
// How a game hands its frames directly to the encoder process (ADR 71). Both sides include this, in 32 and 64 bits.
//
// A connection to the encoder's stream socket is one attempt. Either side ends it by closing it.
//   encoder  an `Offer`, with a file of shared memory whose size is sealed
//   game     publishes one frame, which it also shows on the X server. Before it shows the next: `kCheck`
//   encoder  `kApproved`, if that frame equals the X server's screen
//   game     publishes each frame instead of showing it, and sends `kFrame`. If it cannot send, it shows the frame
#pragma once

#include <stddef.h>
#include <stdint.h>

namespace nestri::direct {

constexpr char kCheck = 'c';
constexpr char kApproved = 'a';
constexpr char kFrame = 'f';

/// The memory begins with one word, the mailbox, and has three frames from `kFramesAt` on. Each side owns one frame,
/// and the mailbox has the number of the third. A side exchanges its frame for that one atomically, so neither waits.
constexpr uint32_t kFrameCount = 3;
constexpr size_t kFramesAt = 4096;
constexpr uint32_t kFirstOfGame = 1;
constexpr uint32_t kFirstOfEncoder = 2;
/// Set in the mailbox when the game publishes a frame.
constexpr uint32_t kIsNew = 4;

/// The size of the frames that the encoder takes. A frame is BT.709 in limited range, with the bytes of
/// capture/colour_rows.h: the luma rows from the top, and then rows with Cb in their left half and Cr in their right.
struct Offer {
  uint32_t widthPx;
  uint32_t heightPx;

  /// Each half of a row has whole words.
  [[nodiscard]] constexpr uint32_t strideBytes() const { return (widthPx + 7) / 8 * 8; }
  [[nodiscard]] constexpr uint32_t rows() const { return heightPx + (heightPx + 1) / 2; }
  [[nodiscard]] constexpr size_t frameBytes() const { return size_t{strideBytes()} * rows(); }
  [[nodiscard]] constexpr size_t offsetOf(uint32_t frame) const { return kFramesAt + frame * frameBytes(); }
  [[nodiscard]] constexpr size_t memoryBytes() const { return offsetOf(kFrameCount); }
  bool operator==(const Offer&) const = default;
};

}  // namespace nestri::direct
