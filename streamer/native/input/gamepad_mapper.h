// SPDX-License-Identifier: Apache-2.0
// Works out which keys the players' gamepads hold, and how they move pointer and wheel. The keys follow from the
// gamepads' current states alone, so none can stay down after its gamepad has gone. Guarded by InputHub's lock.
#pragma once

#include "common/gamepad_mapping.h"
#include "gamepad/gamepad_players.h"
#include "input_injector.h"
#include "native/input/gamepad_model.h"

#include <array>
#include <bitset>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace nestri {

class GamepadMapper {
 public:
  using Clock = std::chrono::steady_clock;
  /// A held stick sends only a few messages a second, so the pointer moves on a timer, as often as a USB mouse.
  static constexpr std::chrono::milliseconds kTick{8};
  /// The buttons, the directional pad, two triggers, and four directions of each stick.
  static constexpr size_t kControls = gamepads::kButtonCount + 4 + 2 + 8;

  explicit GamepadMapper(GamepadMapping mapping = {}) : mapping_(std::move(mapping)) {}

  /// Gives each gamepad the bindings of its player, and releases those that have none. Call it after set(), too.
  void follow(const GamepadPlayers& players);
  /// Takes a gamepad's state, unless a newer one is known. False if there are too many gamepads.
  bool set(std::string_view viewer, uint8_t index, uint32_t seq, const gamepads::State& state, Clock::time_point now);
  /// Releases the gamepad. States that were sent before `seq` and arrive later are ignored.
  void unplug(std::string_view viewer, uint8_t index, uint32_t seq);
  void leave(std::string_view viewer);

  /// Releases silent gamepads, and injects the motion since the last call. Returns the keys and mouse buttons that are
  /// held now, each once, in the order of their bindings. Call it after each change, and at nextDeadline().
  std::vector<uint16_t> update(Clock::time_point now, InputInjector& injector);
  [[nodiscard]] std::optional<Clock::time_point> nextDeadline() const;

 private:
  struct Gamepad {
    std::string viewer;
    uint8_t index = 0;
    uint32_t seq = 0;
    Clock::time_point lastInputAt;
    /// 0..1.
    std::array<double, kControls> strengths{};
    std::bitset<kControls> pressed;
    /// Its place in the mapping.
    size_t entry = 0;
  };
  /// In pixels and notches.
  struct Motion {
    double x = 0;
    double y = 0;
    double wheel = 0;
    bool operator==(const Motion&) const = default;
  };

  Gamepad* find(std::string_view viewer, uint8_t index);
  void move(Motion speed, Clock::time_point now, InputInjector& injector);

  GamepadMapping mapping_;
  std::vector<Gamepad> gamepads_;
  /// Per second, since `movedAt_`.
  Motion speed_;
  Motion remainder_;
  Clock::time_point movedAt_;
};

}  // namespace nestri
