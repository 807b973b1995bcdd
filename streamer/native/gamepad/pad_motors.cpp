// SPDX-License-Identifier: Apache-2.0
#include "pad_motors.h"

#include <algorithm>

namespace nestri {
namespace {

constexpr int64_t kAgainMs = 250;
/// Never for longer than this without being told again.
constexpr int64_t kAtOnceMs = 600;

}  // namespace

void PadMotors::play(const void* by, uint16_t strong, uint16_t weak, int64_t lengthMs, int64_t nowMs) {
  by_ = by;
  strong_ = strong;
  weak_ = weak;
  endsAtMs_ = lengthMs > 0 ? std::optional(nowMs + lengthMs) : std::nullopt;
  tellAtMs_ = nowMs;
}

void PadMotors::leave(const void* by) {
  if (by_ == by && tellAtMs_)
    play(nullptr, 0, 0, 0, 0);
}

std::optional<int64_t> PadMotors::dueAtMs() const {
  return tellAtMs_;
}

std::optional<Rumble> PadMotors::due(const PadOwner& owner, int64_t nowMs) {
  if (!tellAtMs_ || nowMs < *tellAtMs_)
    return {};
  if ((strong_ | weak_) == 0 || (endsAtMs_ && nowMs >= *endsAtMs_)) {
    *this = {};
    return Rumble{.owner = owner};
  }
  const int64_t left = endsAtMs_ ? std::min(kAtOnceMs, *endsAtMs_ - nowMs) : kAtOnceMs;
  tellAtMs_ = endsAtMs_ ? std::min(nowMs + kAgainMs, *endsAtMs_) : nowMs + kAgainMs;
  return Rumble{owner, strong_, weak_, static_cast<uint16_t>(left)};
}

void PadEffects::keep(const pads::Request& request) {
  if (request.value < pads::kMostEffects)
    effects_[request.value] = request.kind == pads::Request::upload ? request : pads::Request{};
}

void PadEffects::hear(uint16_t code, int32_t value, PadMotors& motors, int64_t nowMs) {
  if (code == FF_GAIN) {
    gain_ = static_cast<uint32_t>(std::clamp(value, 0, 0xFFFF));
    return;
  }
  if (code >= pads::kMostEffects)
    return;
  const pads::Request& effect = effects_[code];
  const auto scaled = [&](uint16_t motor) { return static_cast<uint16_t>(motor * gain_ / 0xFFFF); };
  if (value > 0)
    motors.play(this, scaled(effect.strong), scaled(effect.weak), int64_t{effect.lengthMs} * value, nowMs);
  else
    motors.play(this, 0, 0, 0, nowMs);
}

}  // namespace nestri
