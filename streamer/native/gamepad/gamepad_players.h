// SPDX-License-Identifier: Apache-2.0
// Decides which of the game's players each gamepad is. The first one that a viewer presses is its seat's player, and
// each further one takes a free number and keeps it. Guarded by InputHub's lock.
#pragma once

#include "common/gamepad_mapping.h"
#include "common/gamepad_status.h"
#include "native/input/gamepad_model.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace nestri {

class GamepadPlayers {
 public:
  /// `plugged` are the game's gamepads from before a restart of the encoder. They go back to their owners.
  explicit GamepadPlayers(const std::vector<GamepadStatus>& plugged = {}, const GamepadMapping& mapping = {});

  /// Gamepads of other viewers are no players from now on. Until the first call, they are numbered as they come.
  void setSeats(std::vector<SeatedPlayer> seats);
  /// Takes note of a gamepad's message, which may change the players of other gamepads too.
  void onState(const GamepadOwner& owner, uint32_t seq, const gamepads::State& state);
  /// The gamepad sleeps. It keeps its number, unless a new gamepad of the same viewer takes over.
  void unplug(const GamepadOwner& owner);
  /// The viewer's connection has ended or was replaced. Its gamepads get their numbers back if those are still free.
  void leave(std::string_view viewer);

  [[nodiscard]] std::optional<int> playerOf(const GamepadOwner& owner) const;
  /// The game's gamepad of a player. A mapped player has none, and leaves no gap.
  [[nodiscard]] std::optional<int> slotOf(int player) const;
  /// The seats' first gamepads, and then the further ones that are plugged in. The relay leaves these their numbers.
  [[nodiscard]] std::vector<GamepadPlayer> list() const;

 private:
  enum class Presence : uint8_t { awake, asleep, gone };
  /// Neither first nor further until it is pressed: browsers also list devices that nobody holds.
  struct Gamepad {
    GamepadOwner owner;
    Presence presence = Presence::gone;
    bool isFirst = false;
    /// The player of a further gamepad.
    std::optional<int> further;
    std::optional<uint32_t> seq;
    /// It came back with lower message numbers, so its index may mean another gamepad now.
    bool hasNewClient = false;
  };

  [[nodiscard]] bool isMapped(int player) const;
  [[nodiscard]] std::optional<int> playerAt(int slot) const;
  [[nodiscard]] const SeatedPlayer* seatOf(std::string_view viewer) const;
  [[nodiscard]] const Gamepad* firstOf(std::string_view viewer) const;
  [[nodiscard]] bool isAlone(const SeatedPlayer& seat) const;
  [[nodiscard]] int firstPlayerOf(const SeatedPlayer& seat) const;
  [[nodiscard]] bool isOfSeat(int player) const;
  void place(Gamepad& gamepad);
  void makeFirst(Gamepad& gamepad, const SeatedPlayer& seat);
  void makeFurther(Gamepad& gamepad);
  void settle();

  /// By player; the last also holds for all higher ones.
  std::vector<bool> mapped_;
  std::vector<SeatedPlayer> seats_;
  bool knowsSeats_ = false;
  std::vector<Gamepad> gamepads_;
  /// The viewer whose gamepad is the game's first only because there is no other.
  std::string lone_;
};

}  // namespace nestri
