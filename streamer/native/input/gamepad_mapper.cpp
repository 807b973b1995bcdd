// SPDX-License-Identifier: Apache-2.0
#include "gamepad_mapper.h"

#include "gamepad/gamepad_slots.h"
#include "pointer_trail.h"

#include <algorithm>
#include <cmath>

namespace nestri {
namespace {

/// The gap between the two keeps a trembling stick from repeating its key.
constexpr double kPressAbove = 0.5;
constexpr double kReleaseBelow = 0.35;
/// Worn sticks rest this far from their centre.
constexpr double kDeadZone = 0.18;
constexpr double kNotchesPerSecond = 4;
/// After a stall, the pointer does not jump further than this time takes it.
constexpr double kLongestStepSeconds = 0.1;
/// More than one client can name, so that a single seat cannot lock the others out.
constexpr size_t kMaxMappedGamepads = size_t{4} * gamepads::kMaxGamepads;

/// Together these open a client's menu. That must not press Esc and Enter, which quit many games.
enum MenuChord : size_t { leftShoulder = 4, rightShoulder, back, start };

/// In the order of CONTROLS in packages/protocol/src/room/gamepad-mapping.ts.
std::array<double, GamepadMapper::kControls> strengthsOf(const gamepads::State& state) {
  enum Axis { leftX, leftY, leftTrigger, rightX, rightY, rightTrigger, hatX, hatY };
  std::array<double, GamepadMapper::kControls> strengths{};
  size_t control = 0;
  for (; control < gamepads::kButtonCount; ++control)
    strengths[control] = (state.buttons >> control) & 1U;
  const auto add = [&](Axis axis, double sign) {
    strengths[control++] = std::clamp(sign * state.axes[axis] / gamepads::kAxes[axis].maximum, 0.0, 1.0);
  };
  for (const Axis axis : {hatY, hatX, leftTrigger, rightTrigger, leftY, leftX, rightY, rightX}) {
    if (gamepads::kAxes[axis].minimum < 0)
      add(axis, -1);
    add(axis, 1);
  }
  return strengths;
}

/// Squared, so that a small tilt can aim at a small button.
double shareOfFullSpeed(double strength) {
  const double tilt = std::max(0.0, strength - kDeadZone) / (1 - kDeadZone);
  return tilt * tilt;
}

int takeWhole(double& value) {
  const int whole = static_cast<int>(value);
  value -= whole;
  return whole;
}

}  // namespace

void GamepadMapper::follow(const GamepadPlayers& players) {
  for (auto gamepad = gamepads_.begin(); gamepad != gamepads_.end();) {
    const auto player = players.playerOf({.viewer = gamepad->viewer, .index = gamepad->index});
    if (!player || players.slotOf(*player)) {
      gamepad = gamepads_.erase(gamepad);
      continue;
    }
    gamepad->entry = std::min(static_cast<size_t>(*player), mapping_.seats.size() - 1);
    ++gamepad;
  }
}

bool GamepadMapper::set(std::string_view viewer, uint8_t index, uint32_t seq, const gamepads::State& state,
                        Clock::time_point now) {
  Gamepad* gamepad = find(viewer, index);
  if (gamepad == nullptr) {
    if (gamepads_.size() >= kMaxMappedGamepads)
      return false;
    gamepad = &gamepads_.emplace_back(Gamepad{.viewer = std::string(viewer), .index = index});
  } else if (!isOlder(gamepad->seq, seq)) {
    return true;
  }
  gamepad->seq = seq;
  gamepad->lastInputAt = now;
  gamepad->strengths = strengthsOf(state);
  for (size_t control = 0; control < kControls; ++control)
    gamepad->pressed[control] = gamepad->strengths[control] > (gamepad->pressed[control] ? kReleaseBelow : kPressAbove);
  if (gamepad->pressed[leftShoulder] && gamepad->pressed[rightShoulder])
    gamepad->pressed.reset(back).reset(start);
  return true;
}

void GamepadMapper::unplug(std::string_view viewer, uint8_t index, uint32_t seq) {
  if (Gamepad* gamepad = find(viewer, index))
    *gamepad = {.viewer = std::string(viewer), .index = index, .seq = seq};
}

void GamepadMapper::leave(std::string_view viewer) {
  std::erase_if(gamepads_, [&](const Gamepad& gamepad) { return gamepad.viewer == viewer; });
}

std::vector<uint16_t> GamepadMapper::update(Clock::time_point now, InputInjector& injector) {
  std::vector<uint16_t> held;
  Motion speed;
  for (Gamepad& gamepad : gamepads_) {
    if (now - gamepad.lastInputAt >= GamepadSlots::kSilence) {
      gamepad.pressed.reset();
      continue;
    }
    for (const auto& [control, code, pointerX, pointerY, wheel] : mapping_.seats[gamepad.entry]) {
      if (control >= kControls)
        continue;
      const double pxPerSecond = shareOfFullSpeed(gamepad.strengths[control]) * mapping_.pointerPxPerSecond;
      speed.x += pointerX * pxPerSecond;
      speed.y += pointerY * pxPerSecond;
      if (!gamepad.pressed[control])
        continue;
      speed.wheel += wheel * kNotchesPerSecond;
      if (code != 0 && std::ranges::find(held, code) == held.end())
        held.push_back(code);
    }
  }
  move(speed, now, injector);
  return held;
}

std::optional<GamepadMapper::Clock::time_point> GamepadMapper::nextDeadline() const {
  if (speed_ != Motion{})
    return movedAt_ + kTick;
  std::optional<Clock::time_point> next;
  for (const Gamepad& gamepad : gamepads_) {
    if (gamepad.pressed.any())
      next = std::min(next.value_or(Clock::time_point::max()), gamepad.lastInputAt + GamepadSlots::kSilence);
  }
  return next;
}

GamepadMapper::Gamepad* GamepadMapper::find(std::string_view viewer, uint8_t index) {
  const auto found =
      std::ranges::find_if(gamepads_, [&](const Gamepad& one) { return one.viewer == viewer && one.index == index; });
  return found == gamepads_.end() ? nullptr : &*found;
}

/// Moves at the old speed until `now`, and then takes the new one.
void GamepadMapper::move(Motion speed, Clock::time_point now, InputInjector& injector) {
  const double seconds = std::min(std::chrono::duration<double>(now - movedAt_).count(), kLongestStepSeconds);
  remainder_.x += speed_.x * seconds;
  remainder_.y += speed_.y * seconds;
  remainder_.wheel += speed_.wheel * seconds;
  // Even the shortest press turns the wheel by a notch.
  if (speed.wheel != 0 && speed.wheel != speed_.wheel)
    remainder_.wheel = std::copysign(1.0, speed.wheel);
  speed_ = speed;
  movedAt_ = now;
  const int dx = takeWhole(remainder_.x);
  const int dy = takeWhole(remainder_.y);
  if (dx != 0 || dy != 0)
    injector.relative(dx, dy);
  if (const int notches = takeWhole(remainder_.wheel); notches != 0)
    injector.wheel(0, notches * InputInjector::kNotch);
}

}  // namespace nestri
