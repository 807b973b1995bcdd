// SPDX-License-Identifier: Apache-2.0
// Assigns players' gamepads to the game's gamepad slots. The game's gamepads are never unplugged, because many games
// look for them only once: a slot without a player rests until somebody takes it over. Guarded by InputHub's lock.
#pragma once

#include "common/gamepad_status.h"
#include "native/input/gamepad_model.h"

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace nestri {

/// The pads that games see.
class GamepadDevices {
 public:
  virtual ~GamepadDevices() = default;
  /// Plugs the pad in where it is not, and moves it.
  virtual void set(int gamepad, const GamepadOwner& owner, const gamepads::State& state) = 0;
  [[nodiscard]] virtual std::vector<GamepadStatus> status() = 0;
};

class GamepadSlots {
 public:
  using Clock = std::chrono::steady_clock;
  /// A page repeats the state of a pad that is moved; after this silence it is gone or frozen.
  static constexpr std::chrono::milliseconds kSilence{2000};
  /// After a player has left, players in other seats cannot take the gamepad for so long: the page may be reloading.
  static constexpr std::chrono::seconds kKept{3};

  /// Without devices nothing is played. Gamepads that are plugged in already go back to their owners, or to newcomers.
  explicit GamepadSlots(std::shared_ptr<GamepadDevices> devices);

  /// The holder of each seat, or an empty name. A seat's gamepads go to its next holder at once.
  void setSeats(std::vector<std::string> holders);
  /// Moves pad `index` of `viewer`, unless a newer message did. False = there are too many.
  bool set(std::string_view viewer, uint8_t index, uint32_t seq, const gamepads::State& state, Clock::time_point now);
  /// The player's gamepad sleeps or was disconnected. Its slot is kept for as long as the player stays.
  void unplug(std::string_view viewer, uint8_t index);
  /// The viewer has lost his connection or his seat.
  void leave(std::string_view viewer, Clock::time_point now);
  /// Lets go of pads whose pages have fallen silent.
  void releaseSilent(Clock::time_point now);
  [[nodiscard]] std::optional<Clock::time_point> nextDeadline() const;

 private:
  struct Slot {
    bool isPlugged = false;
    GamepadOwner owner;
    /// The seat in which the gamepad was last used.
    std::optional<size_t> seat;
    /// Number of the newest message, while the viewer is there.
    std::optional<uint32_t> seq;
    bool isAsleep = false;
    bool isMoved = false;
    Clock::time_point lastInputAt;
  };

  std::optional<size_t> seatOf(std::string_view viewer) const;
  std::string_view holderOf(const Slot& slot) const;
  bool isOwn(const Slot& slot, std::string_view viewer) const;
  int placeOf(std::string_view viewer, uint8_t index) const;
  int slotForNew(std::string_view viewer, Clock::time_point now) const;
  void rest(int gamepad);

  const std::shared_ptr<GamepadDevices> devices_;
  std::array<Slot, gamepads::kMaxGamepads> slots_;
  /// Empty until the relay has listed the seats.
  std::vector<std::string> holders_;
};

}  // namespace nestri
