// SPDX-License-Identifier: Apache-2.0
// Gamepad slots and rumble, with a fake clock and fake devices.

#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "gamepad/gamepad_motors.h"
#include "gamepad/gamepad_slots.h"
#include "gamepad/unread_gamepad.h"

using namespace nestri;
using namespace std::chrono_literals;

namespace {

class Played final : public GamepadDevices {
 public:
  void set(int gamepad, const GamepadOwner& owner, const gamepads::State& state) override {
    done.push_back(std::to_string(gamepad) + " " + owner.viewer + " " + std::to_string(state.buttons));
  }
  std::vector<GamepadStatus> status() override { return plugged; }
  std::vector<GamepadStatus> plugged;
  std::vector<std::string> done;
};

struct Rig {
  std::shared_ptr<Played> played = std::make_shared<Played>();
  GamepadSlots slots{played};
  GamepadSlots::Clock::time_point now{1h};
  uint32_t seq = 0;

  std::string press(const char* viewer, uint32_t buttons, uint8_t index = 0) {
    CHECK(slots.set(viewer, index, ++seq, {.buttons = buttons}, now));
    return played->done.back();
  }
};

}  // namespace

TEST_CASE("pads are numbered in the order in which they come, several of one player too") {
  Rig rig;
  CHECK(rig.press("anna", 1) == "0 anna 1");
  CHECK(rig.press("ben", 2) == "1 ben 2");
  CHECK(rig.press("anna", 4, 1) == "2 anna 4");
}

TEST_CASE("a gamepad that sleeps stays plugged in at rest, and its player takes it over under any index") {
  Rig rig;
  rig.press("anna", 1);
  rig.slots.unplug("anna", 0);
  CHECK(rig.played->done.back() == "0 anna 0");
  rig.now += 1min;
  CHECK(rig.press("ben", 2) == "1 ben 2");
  CHECK(rig.press("anna", 4) == "0 anna 4");
  rig.slots.unplug("anna", 0);
  CHECK(rig.press("anna", 8, 3) == "0 anna 8");
  // A reloaded page numbers its gamepads anew.
  rig.slots.leave("anna", rig.now);
  CHECK(rig.press("anna", 1, 0) == "0 anna 1");
}

TEST_CASE("a sleeping gamepad goes to a newcomer once its player has left, or if no other is free") {
  Rig rig;
  rig.press("anna", 1);
  rig.slots.unplug("anna", 0);
  rig.slots.leave("anna", rig.now);
  rig.now += GamepadSlots::kKept;
  for (uint8_t index = 0; index < gamepads::kMaxGamepads; ++index)
    CHECK(rig.press("ben", 2, index) == std::to_string(index) + " ben 2");
  rig.slots.unplug("ben", 5);
  CHECK(rig.press("cleo", 4) == "5 cleo 4");
}

TEST_CASE("players keep their gamepads when the encoder process restarts, whoever presses first") {
  Rig rig;
  rig.played->plugged = {{0, {"anna", 0}}, {1, {"ben", 0}}};
  GamepadSlots slots(rig.played);
  CHECK(slots.set("ben", 0, 1, {.buttons = 2}, rig.now));
  CHECK(rig.played->done.back() == "1 ben 2");
  CHECK(slots.set("anna", 0, 1, {.buttons = 1}, rig.now));
  CHECK(rig.played->done.back() == "0 anna 1");
}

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

TEST_CASE("of two states the newer one holds, whichever comes first, also when the numbers begin anew") {
  Rig rig;
  rig.seq = 0xFFFFFFFE;
  rig.press("anna", 1);
  rig.press("anna", 2);
  CHECK(rig.slots.set("anna", 0, 0xFFFFFFFF, {.buttons = 1}, rig.now));
  CHECK(rig.played->done.back() == "0 anna 2");
}

TEST_CASE("who is away keeps his pad at rest, and finds it again") {
  Rig rig;
  rig.press("anna", 1);
  rig.press("ben", 2);
  rig.slots.leave("anna", rig.now);
  CHECK(rig.played->done.back() == "0 anna 0");
  rig.now += 1s;
  CHECK(rig.press("cleo", 4) == "2 cleo 4");
  rig.seq = 0;
  CHECK(rig.press("anna", 8) == "0 anna 8");
}

TEST_CASE("a pad that was there from the start is the first player's") {
  Rig rig;
  rig.played->plugged = {{0}};
  GamepadSlots slots(rig.played);
  CHECK(slots.set("anna", 0, 1, {.buttons = 1}, rig.now));
  CHECK(rig.played->done.back() == "0 anna 1");
  CHECK(slots.set("ben", 0, 1, {.buttons = 2}, rig.now));
  CHECK(rig.played->done.back() == "1 ben 2");
}

TEST_CASE("who comes when somebody has left for good goes on with his pad") {
  Rig rig;
  rig.press("anna", 1);
  rig.slots.leave("anna", rig.now);
  rig.now += GamepadSlots::kKept;
  CHECK(rig.press("ben", 2) == "0 ben 2");
}

TEST_CASE("a seat's gamepads go to its next holder at once, also if messages cross the change") {
  Rig rig;
  rig.slots.setSeats({"anna", "cleo"});
  rig.press("cleo", 1);
  rig.press("anna", 1);
  rig.press("anna", 1, 1);
  CHECK(rig.press("ben", 2) == "2 anna 1");
  rig.slots.setSeats({"ben", "cleo"});
  rig.slots.leave("anna", rig.now);
  CHECK(rig.press("anna", 4) == "2 anna 0");
  rig.seq = 0;
  CHECK(rig.press("ben", 2, 5) == "1 ben 2");
  CHECK(rig.press("ben", 4, 6) == "2 ben 4");
}

TEST_CASE("a player who reloads gets the gamepad back from a newcomer who had the seat meanwhile") {
  Rig rig;
  rig.slots.setSeats({"anna", ""});
  rig.press("anna", 1);
  rig.slots.setSeats({"", ""});
  rig.slots.leave("anna", rig.now);
  rig.slots.setSeats({"ben", ""});
  CHECK(rig.press("ben", 2) == "0 ben 2");
  rig.slots.setSeats({"anna", "ben"});
  rig.slots.leave("ben", rig.now);
  CHECK(rig.press("ben", 2) == "1 ben 2");
  CHECK(rig.press("anna", 4) == "0 anna 4");
}

TEST_CASE("a gamepad is kept for as long as its player has the seat, also after a restart of the encoder") {
  Rig rig;
  rig.played->plugged = {{0, {"anna", 0}}};
  GamepadSlots slots(rig.played);
  slots.setSeats({"anna", "ben", "cleo"});
  CHECK(slots.set("ben", 0, 1, {.buttons = 2}, rig.now));
  CHECK(rig.played->done.back() == "1 ben 2");
  slots.setSeats({"", "ben", "cleo"});
  CHECK(slots.set("cleo", 0, 1, {.buttons = 4}, rig.now));
  CHECK(rig.played->done.back() == "0 cleo 4");
}

TEST_CASE("a pad whose page has fallen silent is let go, one at rest may be silent") {
  Rig rig;
  rig.press("anna", 1);
  rig.press("ben", 0);
  CHECK(rig.slots.nextDeadline() == rig.now + GamepadSlots::kSilence);
  const size_t before = rig.played->done.size();
  rig.slots.releaseSilent(rig.now + GamepadSlots::kSilence);
  CHECK(rig.played->done.size() == before + 1);
  CHECK(rig.played->done.back() == "0 anna 0");
  CHECK_FALSE(rig.slots.nextDeadline());
}

TEST_CASE("the seventeenth pad is refused") {
  Rig rig;
  for (int i = 0; i < gamepads::kMaxGamepads; ++i)
    rig.press(("player" + std::to_string(i)).c_str(), 1);
  CHECK_FALSE(rig.slots.set("one more", 0, 1, {}, rig.now));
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
