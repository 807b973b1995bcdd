// SPDX-License-Identifier: Apache-2.0
#include "still_blocks.h"

#include <cstring>
#include <numeric>

namespace nestri {
namespace {

/// Quantizers from one round to the next. Each round pays again for what the one before has rounded.
constexpr int kRound = 10;
/// A smaller gain is not worth a block's bits.
constexpr int kLeastGain = 2;

/// By the golden ratio, blocks that follow each other lie far apart.
int strideFor(int blocks) {
  int stride = blocks * 618 / 1000;
  while (std::gcd(stride, blocks) != 1)
    ++stride;
  return stride;
}

Grid::Box halved(Grid::Box box) {
  return {box.x / 2, box.y / 2, box.widthPx / 2, box.heightPx / 2};
}

template <size_t kUsualBytes>
bool isSame(const Plane& one, const Plane& other, Grid::Box box) {
  const auto bytes = static_cast<size_t>((box.widthPx - 1) * one.stepBytes + 1);
  for (int y = box.y; y < box.y + box.heightPx; ++y) {
    // A length that the compiler knows needs no call.
    if ((bytes == kUsualBytes ? std::memcmp(&one(box.x, y), &other(box.x, y), kUsualBytes)
                              : std::memcmp(&one(box.x, y), &other(box.x, y), bytes)) != 0)
      return false;
  }
  return true;
}

void copy(const Plane& from, const Plane& to, Grid::Box box) {
  for (int y = box.y; y < box.y + box.heightPx; ++y) {
    const uint8_t* in = &from(box.x, y);
    uint8_t* out = &to(box.x, y);
    if (from.stepBytes == 1) {
      std::memcpy(out, in, static_cast<size_t>(box.widthPx));
      continue;
    }
    for (int x = 0; x < box.widthPx; ++x)
      out[x] = in[x * 2];
  }
}

void copy(const Planes& from, const Planes& to, Grid::Box box) {
  for (size_t plane = 0; plane < from.size(); ++plane)
    copy(from[plane], to[plane], plane == 0 ? box : halved(box));
}

}  // namespace

StillBlocks::StillBlocks(Grid grid)
    : grid_(grid), stride_(strideFor(grid.blocks())), kept_(grid.blocks()), quantizers_(grid.blocks()) {}

std::span<const int> StillBlocks::compare(const Planes& source, const Planes* before) {
  changed_.clear();
  const bool isRepeated = before != nullptr && (*before)[0].first == source[0].first;
  for (int block = 0; block < grid_.blocks(); ++block) {
    const Grid::Box box = grid_.boxOf(block);
    const bool isStill = isRepeated || (before != nullptr && isSame<kMacroblockPx>(source[0], (*before)[0], box) &&
                                        isSame<kMacroblockPx / 2>(source[1], (*before)[1], halved(box)) &&
                                        isSame<kMacroblockPx / 2>(source[2], (*before)[2], halved(box)));
    kept_[block] = isStill ? 1 : 0;
    if (!isStill)
      changed_.push_back(block);
  }
  return changed_;
}

int StillBlocks::nextRound(int finest) const {
  // By most of them: a pointer leaves a few coarse ones behind wherever it goes.
  std::array<int, kQuantizers> blocks{};
  for (size_t block = 0; block < kept_.size(); ++block)
    blocks[quantizers_[block]] += kept_[block];
  int coarser = 0;
  for (int quantizer = kQuantizers - 1; quantizer > finest + kRound * 3 / 2; --quantizer) {
    if ((coarser += blocks[quantizer]) > grid_.blocks() / 32)
      return quantizer - kRound;
  }
  return finest;
}

void StillBlocks::release(int quantizer, const std::function<bool(int block)>& takes) {
  for (const int block : changed_)
    quantizers_[block] = static_cast<uint8_t>(quantizer);
  const int blocks = grid_.blocks();
  for (int left = changed_.size() == kept_.size() ? 0 : blocks; left > 0; --left, turn_ = (turn_ + stride_) % blocks) {
    if (quantizers_[turn_] < quantizer + kLeastGain)
      continue;
    if (!takes(turn_))
      return;
    kept_[turn_] = 0;
    quantizers_[turn_] = static_cast<uint8_t>(quantizer);
  }
}

Planes StillBlocks::withKept(const Planes& source, const Planes& reference, int quantizer) {
  const auto isCoarser = [&](int block) { return quantizers_[block] > quantizer; };
  if (std::ranges::max(quantizers_) <= quantizer)
    return source;
  const ptrdiff_t widthPx = grid_.widthPx;
  const ptrdiff_t lumaBytes = widthPx * grid_.heightPx;
  mixed_.resize(static_cast<size_t>(lumaBytes * 3 / 2));
  const Planes mixed = {{{mixed_.data(), widthPx, 1},
                         {mixed_.data() + lumaBytes, widthPx / 2, 1},
                         {mixed_.data() + lumaBytes * 5 / 4, widthPx / 2, 1}}};
  for (int block = 0; block < grid_.blocks();) {
    // Neighbours in a row that come from the same picture are copied together.
    Grid::Box run = grid_.boxOf(block);
    const bool isKept = isCoarser(block);
    for (++block; block % grid_.columns() != 0 && isCoarser(block) == isKept; ++block)
      run.widthPx += grid_.boxOf(block).widthPx;
    copy(isKept ? reference : source, mixed, run);
  }
  return mixed;
}

}  // namespace nestri
