// SPDX-License-Identifier: Apache-2.0
// Turns a game's force-feedback effects into rumble messages, and decides when to send them. Pure.
#pragma once

#include "gamepads.h"

#include <array>
#include <cstdint>
#include <optional>

namespace nestri {

/// Both motors of one pad. Rumbling is told again while it lasts, since the way to the page may lose a message.
class GamepadMotors {
 public:
  /// `by` tells programs apart. Without a length it lasts until it is stopped.
  void play(const void* by, uint16_t strong, uint16_t weak, int64_t lengthMs, int64_t nowMs);
  /// The program has gone: nobody is left to stop it.
  void leave(const void* by);
  /// When there is something to tell; nothing = never.
  [[nodiscard]] std::optional<int64_t> dueAtMs() const;
  /// What the player is told now.
  std::optional<Rumble> due(const GamepadOwner& owner, int64_t nowMs);

 private:
  const void* by_ = nullptr;
  uint16_t strong_ = 0;
  uint16_t weak_ = 0;
  std::optional<int64_t> endsAtMs_;
  std::optional<int64_t> sendAtMs_;
};

/// The effects that a program has uploaded to a pad.
class GamepadEffects {
 public:
  /// Remembers an effect, or forgets it.
  void keep(const gamepads::Request& request);
  /// An event that the program wrote: plays one of them, stops it, or says how strong all are.
  void handle(uint16_t code, int32_t value, GamepadMotors& motors, int64_t nowMs);

 private:
  std::array<gamepads::Request, gamepads::kMostEffects> effects_{};
  /// 0..65535.
  uint32_t gain_ = 0xFFFF;
};

}  // namespace nestri
