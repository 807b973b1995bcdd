// SPDX-License-Identifier: Apache-2.0
#include "gamepad_players.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace nestri {
namespace {

/// Sticks drift, so they count from half of their travel.
bool isPressed(const gamepads::State& state) {
  const auto isNearRest = [](int32_t value, const auto& axis) { return 2 * std::abs(value) <= axis.maximum; };
  return state.buttons != 0 || !std::ranges::equal(state.axes, gamepads::kAxes, isNearRest);
}

}  // namespace

GamepadPlayers::GamepadPlayers(const std::vector<GamepadStatus>& plugged, const GamepadMapping& mapping) {
  for (const auto& bindings : mapping.seats)
    mapped_.push_back(!bindings.empty());
  for (const GamepadStatus& one : plugged) {
    if (!one.owner.viewer.empty())
      gamepads_.push_back({.owner = one.owner, .further = playerAt(one.gamepad)});
  }
}

void GamepadPlayers::setSeats(std::vector<SeatedPlayer> seats) {
  seats_ = std::move(seats);
  knowsSeats_ = true;
  // A viewer has no seat for a moment when its page reloads or the relay restarts. Only further gamepads need memory.
  std::vector<std::string> remembered;
  for (const Gamepad& gamepad : gamepads_) {
    if (gamepad.further || seatOf(gamepad.owner.viewer) != nullptr)
      remembered.push_back(gamepad.owner.viewer);
  }
  std::erase_if(gamepads_, [&](const Gamepad& one) { return std::ranges::count(remembered, one.owner.viewer) == 0; });
  // Gamepads from before a restart know only their numbers.
  for (Gamepad& gamepad : gamepads_) {
    const SeatedPlayer* seat = seatOf(gamepad.owner.viewer);
    if (seat == nullptr || !gamepad.further || firstOf(seat->viewer) != nullptr)
      continue;
    if (gamepad.further == firstPlayerOf(*seat))
      makeFirst(gamepad, *seat);
    else if (gamepad.further == seat->player)
      gamepad = {.owner = gamepad.owner, .isFirst = true};
  }
  settle();
}

void GamepadPlayers::onState(const GamepadOwner& owner, uint32_t seq, const gamepads::State& state) {
  // Input and seat changes arrive on different connections. A message that crosses a change must not take a number.
  if (knowsSeats_ && seatOf(owner.viewer) == nullptr)
    return;
  const auto found = std::ranges::find(gamepads_, owner, &Gamepad::owner);
  Gamepad& gamepad = found == gamepads_.end() ? gamepads_.emplace_back(Gamepad{.owner = owner}) : *found;
  // Numbers wrap around (RFC 1982).
  if (gamepad.presence == Presence::gone && gamepad.seq && static_cast<int32_t>(seq - *gamepad.seq) <= 0)
    gamepad.hasNewClient = true;
  gamepad.presence = Presence::awake;
  gamepad.seq = seq;
  if (!gamepad.isFirst && (isPressed(state) || !knowsSeats_))
    place(gamepad);
}

void GamepadPlayers::unplug(const GamepadOwner& owner) {
  if (const auto found = std::ranges::find(gamepads_, owner, &Gamepad::owner); found != gamepads_.end())
    found->presence = Presence::asleep;
}

void GamepadPlayers::leave(std::string_view viewer) {
  for (Gamepad& gamepad : gamepads_) {
    if (gamepad.owner.viewer == viewer)
      gamepad.presence = Presence::gone;
  }
}

std::optional<int> GamepadPlayers::playerOf(const GamepadOwner& owner) const {
  const auto gamepad = std::ranges::find(gamepads_, owner, &Gamepad::owner);
  const SeatedPlayer* seat = seatOf(owner.viewer);
  if (gamepad == gamepads_.end() || (seat == nullptr && knowsSeats_))
    return std::nullopt;
  if (gamepad->further || seat == nullptr)
    return gamepad->further;
  const int player = firstPlayerOf(*seat);
  if (gamepad->isFirst || isMapped(player))
    return player;
  // Until a press decides, small movements go to the seat's gamepad, unless somebody uses that.
  const Gamepad* first = firstOf(owner.viewer);
  const bool isUsed = (first != nullptr && first->presence == Presence::awake) ||
                      (!lone_.empty() && lone_ != owner.viewer && slotOf(player) == 0);
  return isUsed ? std::nullopt : std::optional(player);
}

std::optional<int> GamepadPlayers::slotOf(int player) const {
  if (isMapped(player))
    return std::nullopt;
  int slot = 0;
  for (int lower = 0; lower < player; ++lower)
    slot += isMapped(lower) ? 0 : 1;
  return slot;
}

std::vector<GamepadPlayer> GamepadPlayers::list() const {
  std::vector<GamepadPlayer> players;
  for (const SeatedPlayer& seat : seats_) {
    if (const Gamepad* first = firstOf(seat.viewer))
      players.push_back({.owner = first->owner, .player = firstPlayerOf(seat)});
  }
  for (const Gamepad& gamepad : gamepads_) {
    if (gamepad.further && gamepad.presence == Presence::awake)
      players.push_back({.owner = gamepad.owner, .player = *gamepad.further});
  }
  // In the middle of a swap, two seats have one number.
  players.resize(std::min<size_t>(players.size(), gamepads::kMaxGamepads));
  return players;
}

bool GamepadPlayers::isMapped(int player) const {
  return !mapped_.empty() && mapped_[std::min(static_cast<size_t>(player), mapped_.size() - 1)];
}

std::optional<int> GamepadPlayers::playerAt(int slot) const {
  for (int player = 0; player < gamepads::kMaxGamepads; ++player) {
    if (slotOf(player) == slot)
      return player;
  }
  return std::nullopt;
}

const SeatedPlayer* GamepadPlayers::seatOf(std::string_view viewer) const {
  const auto found = std::ranges::find(seats_, viewer, &SeatedPlayer::viewer);
  return found == seats_.end() ? nullptr : &*found;
}

const GamepadPlayers::Gamepad* GamepadPlayers::firstOf(std::string_view viewer) const {
  const auto found =
      std::ranges::find_if(gamepads_, [&](const Gamepad& one) { return one.isFirst && one.owner.viewer == viewer; });
  return found == gamepads_.end() ? nullptr : &*found;
}

/// Whether no other seat has pressed one of the game's gamepads, in a room in which that matters.
bool GamepadPlayers::isAlone(const SeatedPlayer& seat) const {
  return !seat.isFixed && !isMapped(seat.player) && std::ranges::none_of(seats_, [&](const SeatedPlayer& other) {
    return other.viewer != seat.viewer && !isMapped(other.player) && firstOf(other.viewer) != nullptr;
  });
}

/// A player who is left alone in a match keeps the number.
int GamepadPlayers::firstPlayerOf(const SeatedPlayer& seat) const {
  const bool isLone = lone_ == seat.viewer || (firstOf(seat.viewer) == nullptr && isAlone(seat));
  return isLone ? playerAt(0).value_or(seat.player) : seat.player;
}

bool GamepadPlayers::isOfSeat(int player) const {
  return std::ranges::any_of(seats_, [&](const SeatedPlayer& seat) { return firstPlayerOf(seat) == player; });
}

void GamepadPlayers::place(Gamepad& gamepad) {
  const SeatedPlayer* seat = seatOf(gamepad.owner.viewer);
  const Gamepad* first = firstOf(gamepad.owner.viewer);
  const bool hasNewClient = std::exchange(gamepad.hasNewClient, false);
  const bool takesOver = first == nullptr || (gamepad.further ? hasNewClient && first->presence == Presence::gone
                                                              : first->presence != Presence::awake);
  if (seat != nullptr && takesOver) {
    makeFirst(gamepad, *seat);
    settle();
  } else if (!gamepad.further) {
    makeFurther(gamepad);
  }
}

void GamepadPlayers::makeFirst(Gamepad& gamepad, const SeatedPlayer& seat) {
  if (firstOf(seat.viewer) == nullptr && isAlone(seat))
    lone_ = seat.viewer;
  for (Gamepad& other : gamepads_) {
    if (other.owner.viewer == seat.viewer)
      other.isFirst = &other == &gamepad;
  }
  gamepad.further.reset();
}

/// Takes the lowest free number that is mapped if the seat's is. There may be none.
void GamepadPlayers::makeFurther(Gamepad& gamepad) {
  const SeatedPlayer* seat = seatOf(gamepad.owner.viewer);
  const bool wantsKeys = isMapped(seat == nullptr ? 0 : seat->player);
  const int count = wantsKeys ? static_cast<int>(mapped_.size()) : gamepads::kMaxGamepads;
  gamepad.further.reset();
  for (int player = 0; player < count; ++player) {
    if (isMapped(player) != wantsKeys || isOfSeat(player))
      continue;
    const auto holder = std::ranges::find_if(gamepads_, [&](const Gamepad& one) { return one.further == player; });
    if (holder != gamepads_.end()) {
      const bool isOwn = holder->owner.viewer == gamepad.owner.viewer;
      if (holder->presence == Presence::awake || (holder->presence == Presence::asleep && !isOwn))
        continue;
      holder->further.reset();
    }
    gamepad.further = player;
    return;
  }
}

/// Gives each seat its number back from a lone or further gamepad.
void GamepadPlayers::settle() {
  if (const SeatedPlayer* seat = seatOf(lone_); seat == nullptr || !isAlone(*seat))
    lone_.clear();
  for (Gamepad& gamepad : gamepads_) {
    if (!gamepad.further || !isOfSeat(*gamepad.further))
      continue;
    if (gamepad.presence == Presence::gone)
      gamepad.further.reset();
    else
      makeFurther(gamepad);
  }
}

}  // namespace nestri
