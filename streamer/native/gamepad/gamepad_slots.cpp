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

void GamepadSlots::setSeats(std::vector<std::string> holders) {
  holders_ = std::move(holders);
  // Slots from before a restart of the encoder know only their owner.
  for (Slot& slot : slots_) {
    if (!slot.seat && !slot.owner.viewer.empty())
      slot.seat = seatOf(slot.owner.viewer);
  }
}

bool GamepadSlots::set(std::string_view viewer, uint8_t index, uint32_t seq, const gamepads::State& state,
                       Clock::time_point now) {
  const auto seat = seatOf(viewer);
  // Input and seat changes arrive on different connections. A message that crosses a change must not take a slot.
  if (!devices_ || (!seat && !holders_.empty()))
    return true;
  int gamepad = placeOf(viewer, index);
  if (gamepad < 0) {
    gamepad = slotForNew(viewer, now);
    if (gamepad < 0)
      return false;
    slots_[static_cast<size_t>(gamepad)] = {.isPlugged = true, .owner = {std::string(viewer), index}};
  }
  Slot& slot = slots_[static_cast<size_t>(gamepad)];
  slot.seat = seat;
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

std::optional<size_t> GamepadSlots::seatOf(std::string_view viewer) const {
  const auto found = std::ranges::find(holders_, viewer);
  if (found == holders_.end())
    return std::nullopt;
  return static_cast<size_t>(found - holders_.begin());
}

std::string_view GamepadSlots::holderOf(const Slot& slot) const {
  if (!slot.seat || *slot.seat >= holders_.size())
    return {};
  return holders_[*slot.seat];
}

/// The viewer used the gamepad last, and nobody else has its seat.
bool GamepadSlots::isOwn(const Slot& slot, std::string_view viewer) const {
  const std::string_view holder = holderOf(slot);
  return slot.owner.viewer == viewer && (holder.empty() || holder == viewer);
}

int GamepadSlots::placeOf(std::string_view viewer, uint8_t index) const {
  const auto found = std::ranges::find_if(
      slots_, [&](const Slot& slot) { return slot.isPlugged && slot.owner.index == index && isOwn(slot, viewer); });
  return found == slots_.end() ? -1 : static_cast<int>(found - slots_.begin());
}

/// Prefers slots that the game knows already. Another player's resting gamepad is taken only if there is no other.
int GamepadSlots::slotForNew(std::string_view viewer, Clock::time_point now) const {
  constexpr int kTaken = 4;
  const auto rank = [&](const Slot& slot) {
    if (!slot.isPlugged)
      return 2;
    const std::string_view holder = holderOf(slot);
    if (holder == viewer && slot.owner.viewer != viewer)
      return 1;
    if (slot.isAsleep)
      return isOwn(slot, viewer) ? 0 : 3;
    if (slot.seq)
      return kTaken;
    if (isOwn(slot, viewer))
      return 1;
    if (!holder.empty() && holder == slot.owner.viewer)
      return 3;
    return now - slot.lastInputAt >= kKept ? 1 : kTaken;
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
