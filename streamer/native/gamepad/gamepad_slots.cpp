// SPDX-License-Identifier: Apache-2.0
#include "gamepad_slots.h"

#include <algorithm>

namespace nestri {
namespace {

bool isAtRest(const gamepads::State& state) {
  return state.buttons == 0 && std::ranges::all_of(state.axes, [](int32_t value) { return value == 0; });
}

}  // namespace

GamepadSlots::GamepadSlots(std::shared_ptr<GamepadDevices> devices) : devices_(std::move(devices)) {
  if (!devices_)
    return;
  for (const GamepadStatus& plugged : devices_->status())
    slots_[static_cast<size_t>(plugged.gamepad)] = {.isPlugged = true, .owner = plugged.owner};
}

bool GamepadSlots::set(std::string_view viewer, uint8_t index, uint32_t seq, const gamepads::State& state,
                       Clock::time_point now) {
  if (!devices_)
    return true;
  int gamepad = placeOf(viewer, index);
  if (gamepad < 0) {
    gamepad = slotForNew(viewer, now);
    if (gamepad < 0)
      return false;
    slots_[static_cast<size_t>(gamepad)] = {.isPlugged = true, .owner = {std::string(viewer), index}};
  }
  Slot& slot = slots_[static_cast<size_t>(gamepad)];
  slot.lastInputAt = now;
  // Numbers wrap around (RFC 1982).
  if (slot.seq && static_cast<int32_t>(seq - *slot.seq) <= 0)
    return true;
  slot.seq = seq;
  slot.isAsleep = false;
  slot.isMoved = !isAtRest(state);
  devices_->set(gamepad, slot.owner, state);
  return true;
}

void GamepadSlots::unplug(std::string_view viewer, uint8_t index) {
  const int gamepad = placeOf(viewer, index);
  if (gamepad < 0)
    return;
  rest(gamepad);
  slots_[static_cast<size_t>(gamepad)].isAsleep = true;
}

void GamepadSlots::leave(std::string_view viewer, Clock::time_point now) {
  for (int gamepad = 0; gamepad < gamepads::kMaxGamepads; ++gamepad) {
    Slot& slot = slots_[static_cast<size_t>(gamepad)];
    if (!slot.isPlugged || slot.owner.viewer != viewer || (!slot.seq && !slot.isAsleep))
      continue;
    rest(gamepad);
    slot.seq.reset();
    slot.isAsleep = false;
    slot.lastInputAt = now;
  }
}

void GamepadSlots::releaseSilent(Clock::time_point now) {
  for (int gamepad = 0; gamepad < gamepads::kMaxGamepads; ++gamepad) {
    const Slot& slot = slots_[static_cast<size_t>(gamepad)];
    if (slot.isMoved && now - slot.lastInputAt >= kSilence)
      rest(gamepad);
  }
}

std::optional<GamepadSlots::Clock::time_point> GamepadSlots::nextDeadline() const {
  std::optional<Clock::time_point> next;
  for (const Slot& slot : slots_) {
    if (slot.isMoved && (!next || slot.lastInputAt + kSilence < *next))
      next = slot.lastInputAt + kSilence;
  }
  return next;
}

int GamepadSlots::placeOf(std::string_view viewer, uint8_t index) const {
  const auto found = std::ranges::find_if(slots_, [&](const Slot& slot) {
    return slot.isPlugged && slot.owner.index == index && slot.owner.viewer == viewer;
  });
  return found == slots_.end() ? -1 : static_cast<int>(found - slots_.begin());
}

/// Prefers slots that the game knows already. Another player's sleeping gamepad is taken only if there is no other.
int GamepadSlots::slotForNew(std::string_view viewer, Clock::time_point now) const {
  constexpr int kTaken = 4;
  const auto rank = [&](const Slot& slot) {
    if (slot.isAsleep)
      return slot.owner.viewer == viewer ? 0 : 3;
    if (!slot.isPlugged)
      return 2;
    return !slot.seq && (slot.owner.viewer == viewer || now - slot.lastInputAt >= kKept) ? 1 : kTaken;
  };
  const auto best = std::ranges::min_element(slots_, {}, rank);
  return rank(*best) == kTaken ? -1 : static_cast<int>(best - slots_.begin());
}

void GamepadSlots::rest(int gamepad) {
  Slot& slot = slots_[static_cast<size_t>(gamepad)];
  slot.isMoved = false;
  devices_->set(gamepad, slot.owner, {});
}

}  // namespace nestri
