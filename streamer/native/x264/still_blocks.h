// SPDX-License-Identifier: Apache-2.0
// Which macroblocks have changed, and which of the others get sharper now. A frame has one quantizer, and the next
// finer one for all of a still picture can cost several frames' time. So still blocks are left as the decoder has them,
// and take turns, scattered over the picture. Pure; for one thread.
#pragma once

#include "planes.h"

#include <functional>
#include <span>
#include <vector>

namespace nestri {

class StillBlocks {
 public:
  explicit StillBlocks(Grid grid);

  /// Begins a frame, and returns the blocks that have changed: all where there is no picture `before`. Both pictures
  /// have the same layout.
  std::span<const int> compare(const Planes& source, const Planes* before);
  /// The quantizer for still blocks on their way to `finest`: they get sharp in rounds, so that neighbours stay alike.
  [[nodiscard]] int nextRound(int finest) const;
  /// Settles what is encoded with `quantizer`: changed blocks, and coarser still ones for as long as `takes` agrees.
  void release(int quantizer, const std::function<bool(int block)>& takes);

  /// For each block: 1 where it stays as it is, else 0.
  [[nodiscard]] std::span<uint8_t> kept() { return kept_; }
  /// For an encoder that will look at all blocks: the picture in which kept ones that are coarser than `quantizer` are
  /// those of `reference`, so that it finds nothing to do there. Valid until the next call.
  Planes withKept(const Planes& source, const Planes& reference, int quantizer);

 private:
  const Grid grid_;
  /// From one block to the one whose turn is next; it reaches all of them.
  const int stride_;
  int turn_ = 0;
  std::vector<int> changed_;
  std::vector<uint8_t> kept_;
  /// With which each block was encoded last.
  std::vector<uint8_t> quantizers_;
  std::vector<uint8_t> mixed_;
};

}  // namespace nestri
