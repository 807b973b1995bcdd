// SPDX-License-Identifier: Apache-2.0
// The gamepad server's interface to virtual gamepads: either sockets in a folder or uinput devices. Thread-safe. Each
// implementation has one thread, which sleeps until a game uses a gamepad.
#pragma once

#include "gamepad_slots.h"
#include "native/base/error.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace nestri {

/// Both motors 0..65535; 0 for both = stop.
struct Rumble {
  GamepadOwner owner;
  uint16_t strong = 0;
  uint16_t weak = 0;
  uint16_t lengthMs = 0;
};

class Gamepads {
 public:
  /// Lets a player's pad rumble for so long, or stop.
  using RumbleSink = std::function<void(const Rumble&)>;
  /// Told once why pads cannot be plugged in.
  using ErrorSink = std::function<void(std::string message)>;

  virtual ~Gamepads() = default;
  /// Plugs the gamepad in if it is not, and moves it.
  virtual void set(int gamepad, const GamepadOwner& owner, const gamepads::State& state) = 0;
  /// Unplugs all and ends the thread, after which nothing rumbles. Idempotent; not from that thread itself.
  virtual void stop() = 0;
  /// How many times each pad is open; -1 = it is not plugged in.
  [[nodiscard]] virtual std::vector<int> readers() = 0;
};

/// `folder` exists and is ours alone.
std::shared_ptr<Gamepads> openGamepadNodes(std::string folder, Gamepads::RumbleSink rumble,
                                           Gamepads::ErrorSink onError);
/// The same from the kernel. Tries it first, which takes a second at most: fails where the kernel makes no pads here
/// that this user's programs can open.
Result<std::shared_ptr<Gamepads>> openKernelGamepads(std::string folder, Gamepads::RumbleSink rumble,
                                                     Gamepads::ErrorSink onError);

}  // namespace nestri
