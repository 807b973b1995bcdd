// SPDX-License-Identifier: Apache-2.0
// Moves the game's gamepads. They are never unplugged, because many games look for them only once: a slot without a
// player rests until somebody takes it over. Guarded by InputHub's lock.
#pragma once

#include "common/gamepad_status.h"
#include "gamepad_players.h"
#include "native/input/gamepad_model.h"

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

  /// Without devices nothing is played.
  explicit GamepadSlots(std::shared_ptr<GamepadDevices> devices);

  /// The gamepads that were plugged in before this process started.
  [[nodiscard]] const std::vector<GamepadStatus>& inherited() const { return inherited_; }
  /// Moves `gamepad`, unless a newer message of `owner` did. Plugs in the lower ones first: games count what they find.
  void set(int gamepad, const GamepadOwner& owner, uint32_t seq, gamepads::State state, Clock::time_point now);
  /// Releases the gamepads that `players` no longer gives to those who last moved them.
  void follow(const GamepadPlayers& players);
  /// The player's gamepad sleeps or was disconnected.
  void unplug(const GamepadOwner& owner);
  /// The viewer has lost its connection or its seat.
  void leave(std::string_view viewer);
  /// Lets go of pads whose pages have fallen silent.
  void releaseSilent(Clock::time_point now);
  [[nodiscard]] std::optional<Clock::time_point> nextDeadline() const;

 private:
  struct Slot {
    GamepadOwner owner;
    /// Number of the newest message, while the viewer is there.
    std::optional<uint32_t> seq;
    bool isMoved = false;
    /// Buttons that the game does not get until they are released.
    uint32_t withheld = 0;
    Clock::time_point lastInputAt;
  };

  void rest(Slot& slot);

  const std::shared_ptr<GamepadDevices> devices_;
  std::vector<GamepadStatus> inherited_;
  /// Those that are plugged in.
  std::vector<Slot> slots_;
};

}  // namespace nestri
