// SPDX-License-Identifier: Apache-2.0
#include "gamepad_slots.h"

#include <algorithm>

namespace nestri {
namespace {

/// The four open a client's menu. They also open RetroArch's, and reset some console games.
constexpr uint32_t kShoulders = 0b0011'0000;
constexpr uint32_t kBackAndStart = 0b1100'0000;

bool isAtRest(const gamepads::State& state) {
  return state.buttons == 0 && std::ranges::all_of(state.axes, [](int32_t value) { return value == 0; });
}

}  // namespace

GamepadSlots::GamepadSlots(std::shared_ptr<GamepadDevices> devices) : devices_(std::move(devices)) {
  if (!devices_)
    return;
  inherited_ = devices_->status();
  for (const GamepadStatus& plugged : inherited_) {
    slots_.resize(static_cast<size_t>(plugged.gamepad) + 1);
    slots_.back().owner = plugged.owner;
  }
}

void GamepadSlots::set(int gamepad, const GamepadOwner& owner, uint32_t seq, gamepads::State state,
                       Clock::time_point now) {
  if (!devices_)
    return;
  const auto place = static_cast<size_t>(gamepad);
  while (slots_.size() < place)
    rest(slots_.emplace_back());
  Slot& slot = place < slots_.size() ? slots_[place] : slots_.emplace_back();
  if (slot.owner != owner)
    slot = {.owner = owner};
  slot.lastInputAt = now;
  // Numbers wrap around (RFC 1982).
  if (slot.seq && static_cast<int32_t>(seq - *slot.seq) <= 0)
    return;
  slot.seq = seq;
  slot.withheld = state.buttons & ((state.buttons & kShoulders) == kShoulders ? kBackAndStart : slot.withheld);
  state.buttons &= ~slot.withheld;
  slot.isMoved = !isAtRest(state);
  devices_->set(gamepad, slot.owner, state);
}

void GamepadSlots::follow(const GamepadPlayers& players) {
  for (Slot& slot : slots_) {
    const auto player = players.playerOf(slot.owner);
    if (slot.owner.viewer.empty() || (player && players.slotOf(*player) == &slot - slots_.data()))
      continue;
    slot = {};
    rest(slot);
  }
}

void GamepadSlots::unplug(const GamepadOwner& owner) {
  if (const auto slot = std::ranges::find(slots_, owner, &Slot::owner); slot != slots_.end())
    rest(*slot);
}

void GamepadSlots::leave(std::string_view viewer) {
  for (Slot& slot : slots_) {
    if (slot.owner.viewer != viewer || !slot.seq)
      continue;
    rest(slot);
    slot.seq.reset();
  }
}

void GamepadSlots::releaseSilent(Clock::time_point now) {
  for (Slot& slot : slots_) {
    if (slot.isMoved && now - slot.lastInputAt >= kSilence)
      rest(slot);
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

void GamepadSlots::rest(Slot& slot) {
  slot.isMoved = false;
  devices_->set(static_cast<int>(&slot - slots_.data()), slot.owner, {});
}

}  // namespace nestri
