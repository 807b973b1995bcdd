// SPDX-License-Identifier: Apache-2.0
#include "gamepad_motors.h"

#include <algorithm>

namespace nestri {
namespace {

constexpr int64_t kRepeatMs = 250;
/// Never for longer than this without being told again.
constexpr int64_t kAtOnceMs = 600;

}  // namespace

void GamepadMotors::play(const void* by, uint16_t strong, uint16_t weak, int64_t lengthMs, int64_t nowMs) {
  by_ = by;
  strong_ = strong;
  weak_ = weak;
  endsAtMs_ = lengthMs > 0 ? std::optional(nowMs + lengthMs) : std::nullopt;
  sendAtMs_ = nowMs;
}

void GamepadMotors::leave(const void* by) {
  if (by_ == by && sendAtMs_)
    play(nullptr, 0, 0, 0, 0);
}

std::optional<int64_t> GamepadMotors::dueAtMs() const {
  return sendAtMs_;
}

std::optional<Rumble> GamepadMotors::due(const GamepadOwner& owner, int64_t nowMs) {
  if (!sendAtMs_ || nowMs < *sendAtMs_)
    return {};
  if ((strong_ | weak_) == 0 || (endsAtMs_ && nowMs >= *endsAtMs_)) {
    *this = {};
    return Rumble{.owner = owner};
  }
  const int64_t left = endsAtMs_ ? std::min(kAtOnceMs, *endsAtMs_ - nowMs) : kAtOnceMs;
  sendAtMs_ = endsAtMs_ ? std::min(nowMs + kRepeatMs, *endsAtMs_) : nowMs + kRepeatMs;
  return Rumble{owner, strong_, weak_, static_cast<uint16_t>(left)};
}

void GamepadEffects::keep(const gamepads::Request& request) {
  if (request.value < gamepads::kMostEffects)
    effects_[request.value] = request.kind == gamepads::Request::upload ? request : gamepads::Request{};
}

void GamepadEffects::handle(uint16_t code, int32_t value, GamepadMotors& motors, int64_t nowMs) {
  if (code == FF_GAIN) {
    gain_ = static_cast<uint32_t>(std::clamp(value, 0, 0xFFFF));
    return;
  }
  if (code >= gamepads::kMostEffects)
    return;
  const gamepads::Request& effect = effects_[code];
  const auto scaled = [&](uint16_t motor) { return static_cast<uint16_t>(motor * gain_ / 0xFFFF); };
  if (value > 0)
    motors.play(this, scaled(effect.strong), scaled(effect.weak), int64_t{effect.lengthMs} * value, nowMs);
  else
    motors.play(this, 0, 0, 0, nowMs);
}

}  // namespace nestri
