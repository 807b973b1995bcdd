// SPDX-License-Identifier: Apache-2.0
// Assigns players' gamepads to the game's gamepad slots. A disconnected player keeps the slot for a while, in neutral
// state, so the game does not reorder its players. Guarded by InputHub's lock.
#pragma once

#include "native/input/gamepad_model.h"

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace nestri {

/// Who plays a pad: the viewer, and which one of his it is.
struct GamepadOwner {
  std::string viewer;
  uint8_t index = 0;
};

/// The pads that games see.
class GamepadDevices {
 public:
  virtual ~GamepadDevices() = default;
  /// Plugs the pad in where it is not, and moves it.
  virtual void set(int gamepad, const GamepadOwner& owner, const gamepads::State& state) = 0;
  virtual void unplug(int gamepad) = 0;
};

class GamepadSlots {
 public:
  using Clock = std::chrono::steady_clock;
  /// A page repeats the state of a pad that is moved; after this silence it is gone or frozen.
  static constexpr std::chrono::milliseconds kSilence{2000};
  /// Who comes back sooner finds his pad, although others have come.
  static constexpr std::chrono::seconds kKept{3};

  /// Without devices nothing is played. `atStart` pads wait for the first who come.
  explicit GamepadSlots(std::shared_ptr<GamepadDevices> devices, int atStart = 0);

  /// Moves pad `index` of `viewer`, unless a newer message did. False = there are too many.
  bool set(std::string_view viewer, uint8_t index, uint32_t seq, const gamepads::State& state, Clock::time_point now);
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
    /// Number of the newest message, while the viewer is there.
    std::optional<uint32_t> seq;
    bool isMoved = false;
    Clock::time_point lastInputAt;
  };

  int placeOf(std::string_view viewer, uint8_t index) const;
  int slotForNew(Clock::time_point now) const;
  void rest(int gamepad);

  const std::shared_ptr<GamepadDevices> devices_;
  std::array<Slot, gamepads::kMaxGamepads> slots_;
};

}  // namespace nestri
