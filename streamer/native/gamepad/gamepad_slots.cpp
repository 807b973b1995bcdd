// SPDX-License-Identifier: Apache-2.0
#include "gamepad_slots.h"

#include <algorithm>

namespace nestri {
namespace {

bool isAtRest(const gamepads::State& state) {
  return state.buttons == 0 && std::ranges::all_of(state.axes, [](int32_t value) { return value == 0; });
}

}  // namespace

GamepadSlots::GamepadSlots(std::shared_ptr<GamepadDevices> devices, int atStart) : devices_(std::move(devices)) {
  for (int gamepad = 0; devices_ && gamepad < std::min(atStart, gamepads::kMaxGamepads); ++gamepad) {
    slots_[static_cast<size_t>(gamepad)].isPlugged = true;
    rest(gamepad);
  }
}

bool GamepadSlots::set(std::string_view viewer, uint8_t index, uint32_t seq, const gamepads::State& state,
                       Clock::time_point now) {
  if (!devices_)
    return true;
  int gamepad = placeOf(viewer, index);
  if (gamepad < 0) {
    gamepad = slotForNew(now);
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
  slot.isMoved = !isAtRest(state);
  devices_->set(gamepad, slot.owner, state);
  return true;
}

void GamepadSlots::unplug(std::string_view viewer, uint8_t index) {
  const int gamepad = placeOf(viewer, index);
  if (gamepad < 0)
    return;
  slots_[static_cast<size_t>(gamepad)] = {};
  devices_->unplug(gamepad);
}

void GamepadSlots::leave(std::string_view viewer, Clock::time_point now) {
  for (int gamepad = 0; gamepad < gamepads::kMaxGamepads; ++gamepad) {
    Slot& slot = slots_[static_cast<size_t>(gamepad)];
    if (!slot.isPlugged || slot.owner.viewer != viewer || !slot.seq)
      continue;
    rest(gamepad);
    slot.seq.reset();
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

/// The pad of somebody who has been away for long, so that a game for one goes on with who has come; else a new one.
int GamepadSlots::slotForNew(Clock::time_point now) const {
  const auto isLeft = [&](const Slot& slot) { return slot.isPlugged && !slot.seq && now - slot.lastInputAt >= kKept; };
  const auto isFree = [](const Slot& slot) { return !slot.isPlugged; };
  auto found = std::ranges::find_if(slots_, isLeft);
  if (found == slots_.end())
    found = std::ranges::find_if(slots_, isFree);
  return found == slots_.end() ? -1 : static_cast<int>(found - slots_.begin());
}

void GamepadSlots::rest(int gamepad) {
  Slot& slot = slots_[static_cast<size_t>(gamepad)];
  slot.isMoved = false;
  devices_->set(gamepad, slot.owner, {});
}

}  // namespace nestri
