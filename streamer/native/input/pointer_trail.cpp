// SPDX-License-Identifier: Apache-2.0

#include "pointer_trail.h"

#include <algorithm>

namespace nestri {
namespace {

/// What one request of an X server can hold. The rest of a longer way is made up for with the next total.
int32_t step(uint32_t distance) {
  return std::clamp(static_cast<int32_t>(distance), -32767, 32767);
}

}  // namespace

void PointerTrail::relative(uint32_t seq, int32_t dx, int32_t dy, InputInjector& injector) {
  if (settledSeq_ && isOlder(seq, *settledSeq_))
    return;
  remember({seq, false, dx, dy});
  moved_.x += static_cast<uint32_t>(dx);
  moved_.y += static_cast<uint32_t>(dy);
  injector.relative(dx, dy);
}

void PointerTrail::total(uint32_t seq, int32_t x, int32_t y, InputInjector& injector) {
  if (settledSeq_ && isOlder(seq, *settledSeq_))
    return;
  const auto ahead = movedSince(seq);
  settledSeq_ = seq;
  if (!ahead) {
    offset_.reset();
    return;
  }
  const Sum own{static_cast<uint32_t>(x), static_cast<uint32_t>(y)};
  const Sum until{moved_.x - ahead->x, moved_.y - ahead->y};
  if (!offset_ || (x == 0 && y == 0)) {
    offset_ = Sum{until.x - own.x, until.y - own.y};
    return;
  }
  const int32_t dx = step(own.x + offset_->x - until.x);
  const int32_t dy = step(own.y + offset_->y - until.y);
  if (dx == 0 && dy == 0)
    return;
  moved_.x += static_cast<uint32_t>(dx);
  moved_.y += static_cast<uint32_t>(dy);
  injector.relative(dx, dy);
}

void PointerTrail::absolute(uint32_t seq, uint16_t x, uint16_t y, InputInjector& injector) {
  const Move move{seq, true, x, y};
  remember(move);
  if (position_ && isOlder(seq, position_->seq))
    return;
  position_ = move;
  injector.absolute(x, y);
}

void PointerTrail::remember(const Move& move) {
  moves_[written_ % kCapacity] = move;
  ++written_;
}

PointerTrail::Detour PointerTrail::detourTo(uint32_t seq) const {
  if (position_ && isOlder(seq, position_->seq)) {
    std::optional<Move> there;
    for (size_t i = 0; i < std::min(written_, kCapacity); ++i) {
      const Move& move = moves_[i];
      if (move.isAbsolute && isOlder(move.seq, seq) && (!there || isOlder(there->seq, move.seq)))
        there = move;
    }
    return there ? Detour{there, position_} : Detour{};
  }
  const auto ahead = movedSince(seq);
  if (!ahead || (ahead->x == 0 && ahead->y == 0))
    return {};
  const int32_t dx = step(ahead->x);
  const int32_t dy = step(ahead->y);
  return {Move{seq, false, -dx, -dy}, Move{seq, false, dx, dy}};
}

std::optional<PointerTrail::Sum> PointerTrail::movedSince(uint32_t seq) const {
  Sum sum;
  bool isComplete = written_ <= kCapacity;
  for (size_t i = 0; i < std::min(written_, kCapacity); ++i) {
    const Move& move = moves_[i];
    if (!isOlder(seq, move.seq)) {
      isComplete = true;
    } else if (!move.isAbsolute) {
      sum.x += static_cast<uint32_t>(move.x);
      sum.y += static_cast<uint32_t>(move.y);
    }
  }
  return isComplete ? std::optional(sum) : std::nullopt;
}

void PointerTrail::follow(const std::optional<Move>& move, InputInjector& injector) {
  if (!move)
    return;
  if (move->isAbsolute) {
    injector.absolute(static_cast<uint16_t>(move->x), static_cast<uint16_t>(move->y));
  } else {
    injector.relative(move->x, move->y);
  }
}

}  // namespace nestri
