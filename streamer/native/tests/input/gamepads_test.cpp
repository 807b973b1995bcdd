// SPDX-License-Identifier: Apache-2.0
// Rumble and unread gamepads, with a fake clock.

#include <doctest/doctest.h>

#include <chrono>

#include "gamepad/gamepad_motors.h"
#include "gamepad/unread_gamepad.h"

using namespace nestri;
using namespace std::chrono_literals;

TEST_CASE("a gamepad counts as unread after presses over three seconds, not after one press or a drifting stick") {
  const UnreadGamepad::Clock::time_point start{1h};
  UnreadGamepad gamepad;
  gamepad.onInput({.buttons = 1}, start);
  gamepad.onInput({.buttons = 1}, start + 2s);
  gamepad.onInput({.axes = {900}}, start + 1min);
  CHECK_FALSE(gamepad.isUnread());
  gamepad.onInput({.axes = {0, 0, 0, 0, 0, 0, 0, -1}}, start + 1min);
  CHECK(gamepad.isUnread());
}

TEST_CASE("a player is told of a rumble again while it lasts, and of its end") {
  GamepadMotors motors;
  GamepadEffects effects;
  const GamepadOwner anna{"anna", 0};
  effects.keep({gamepads::Request::upload, 3, 1000, 500, 400, 0, 0});
  effects.handle(3, 1, motors, 10);
  const auto update = motors.due(anna, 10);
  REQUIRE(update);
  CHECK(update->owner.viewer == "anna");
  CHECK(update->strong == 1000);
  CHECK(update->weak == 500);
  CHECK(update->lengthMs == 400);
  CHECK_FALSE(motors.due(anna, 200));
  CHECK(motors.due(anna, 260)->lengthMs == 150);
  CHECK(motors.due(anna, 410)->strong == 0);
  CHECK_FALSE(motors.dueAtMs());
}

TEST_CASE("a pad rests when the program has gone that let it rumble, and keeps to its strength") {
  GamepadMotors motors;
  GamepadEffects effects;
  GamepadEffects others;
  effects.keep({gamepads::Request::upload, 0, 1000, 0, 0, 0, 0});
  effects.handle(FF_GAIN, 0x8000, motors, 0);
  effects.handle(0, 1, motors, 0);
  CHECK(motors.due({}, 0)->strong == 500);
  motors.leave(&others);
  CHECK(motors.due({}, 5'000)->strong == 500);
  motors.leave(&effects);
  CHECK(motors.due({}, 5'001)->strong == 0);
  CHECK_FALSE(motors.dueAtMs());
}
