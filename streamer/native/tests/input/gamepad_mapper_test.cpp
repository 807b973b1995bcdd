// SPDX-License-Identifier: Apache-2.0
// Mapped gamepads, from a client's message to the desktop.

#include <doctest/doctest.h>

#include "input/input_hub.h"
#include "messages.h"
#include "recorder.h"

using namespace nestri;
using namespace nestri::test;
using namespace std::chrono_literals;

namespace {

enum Button : size_t { south, east, west, north, leftShoulder, rightShoulder, back, start };
enum StickDirection : size_t { leftStickRight = 20, rightStickRight = 24 };
constexpr int kFullTilt = 32767;

struct Pad {
  uint8_t index = 0;
  uint16_t buttons = 0;
  int leftX = 0;
  int rightX = 0;
};

class CountedDevices final : public GamepadDevices {
 public:
  void set(int, const GamepadOwner&, const gamepads::State&) override { ++states; }
  std::vector<GamepadStatus> status() override { return {}; }
  int states = 0;
};

struct Mapped {
  Mapped() {
    const std::vector<GamepadBinding> first{{south, KEY_W},
                                            {east, KEY_ENTER},
                                            {west, KEY_LEFTCTRL},
                                            {west, BTN_LEFT},
                                            {leftStickRight, KEY_D},
                                            {.control = north, .wheel = -1},
                                            {.control = rightStickRight, .pointerX = 1}};
    hub.mapGamepads({.seats = {first, {{south, KEY_UP}, {east, KEY_ENTER}}, {}}, .pointerPxPerSecond = 1000});
    hub.setSeats({{"ada", 0}, {"bob", 1}, {"eve", 2}});
    hub.setGamepadsOnly({"bob", "eve"});
  }

  Bytes message(Pad pad) {
    Bytes bytes = header(static_cast<uint8_t>(InputType::gamepad), pad.index, pad.buttons, ++seq);
    for (const int value : {pad.leftX, 0, pad.rightX, 0, 0})
      append(bytes, value);
    return bytes;
  }
  void send(std::string_view viewer, Pad pad) { CHECK(hub.handle(viewer, message(pad))); }
  void unplug(std::string_view viewer) {
    hub.handle(viewer, header(static_cast<uint8_t>(InputType::unplug), 0, 0, ++seq));
  }
  void pass(std::chrono::milliseconds time) {
    for (const auto end = now + time; now < end;) {
      now += GamepadMapper::kTick;
      hub.releaseSilent();
    }
  }

  Log log;
  uint32_t seq = 0;
  InputHub::Clock::time_point now = InputHub::Clock::now();
  std::shared_ptr<CountedDevices> devices = std::make_shared<CountedDevices>();
  InputHub hub{std::make_unique<Recorder>(log), devices, [this] { return now; }};
};

}  // namespace

TEST_CASE_FIXTURE(Mapped, "mapping: each seat presses its own keys, and only an unmapped seat has a gamepad") {
  for (const char* viewer : {"ada", "bob", "unseated"})
    send(viewer, {.buttons = 1 << south});
  CHECK(devices->states == 0);
  send("eve", {.buttons = 1 << south});
  CHECK(devices->states == 1);
  CHECK_FALSE(hub.handle("bob", key(KEY_Q, true, ++seq)));
  CHECK(log == Log{"+17", "+103"});
}

TEST_CASE_FIXTURE(Mapped, "mapping: a swap exchanges the keys, also those that are held") {
  send("ada", {.buttons = 1 << south});
  hub.setSeats({{"ada", 1}, {"bob", 0}});
  CHECK(log == Log{"+17", "-17", "+103"});
}

TEST_CASE_FIXTURE(Mapped, "mapping: the last entry serves further seats") {
  hub.mapGamepads({.seats = {{{south, KEY_W}}}});
  hub.setSeats({{"eve", 2}});
  send("eve", {.buttons = 1 << south});
  CHECK(log == Log{"+17"});
}

TEST_CASE_FIXTURE(Mapped, "mapping: a key stays down until both seats and the keyboard have released it") {
  send("ada", {.buttons = 1 << east});
  send("bob", {.buttons = 1 << east});
  send("ada", {});
  hub.handle("ada", held({}, ++seq));
  hub.handle("ada", key(KEY_ENTER, true, ++seq));
  send("bob", {});
  CHECK(log == Log{"+28"});
  hub.handle("ada", key(KEY_ENTER, false, ++seq));
  CHECK(log == Log{"+28", "-28"});
}

TEST_CASE_FIXTURE(Mapped, "mapping: held keys are released in reverse order") {
  send("ada", {.buttons = 1 << west});
  SUBCASE("when the gamepad is unplugged") {
    unplug("ada");
  }
  SUBCASE("when the player leaves") {
    hub.release("ada");
  }
  SUBCASE("when the player loses the seat") {
    hub.setSeats({{"kim", 0}});
  }
  SUBCASE("when the client falls silent") {
    pass(InputHub::kSilence);
  }
  SUBCASE("when the session ends") {
    hub.releaseAll();
  }
  CHECK(log == Log{"+29", "b+272", "b-272", "-29"});
}

TEST_CASE_FIXTURE(Mapped, "mapping: a state that was overtaken presses nothing") {
  send("ada", {});
  const Bytes late = message({.leftX = kFullTilt});
  SUBCASE("by another state") {
    send("ada", {});
  }
  SUBCASE("by unplugging") {
    unplug("ada");
  }
  hub.handle("ada", late);
  CHECK(log.empty());
}

TEST_CASE_FIXTURE(Mapped, "mapping: a stick that trembles at the threshold presses once") {
  for (const int percent : {45, 52, 48, 52, 40, 30, 45})
    send("ada", {.leftX = kFullTilt * percent / 100});
  CHECK(log == Log{"+32", "-32"});
}

TEST_CASE_FIXTURE(Mapped, "mapping: the pointer moves by time and tilt, and stops when the client falls silent") {
  send("ada", {.rightX = kFullTilt / 8});
  pass(1s);
  CHECK(log.empty());
  send("ada", {.rightX = kFullTilt});
  pass(5s);
  CHECK(log == Log(InputHub::kSilence / GamepadMapper::kTick, "rel 8 0"));
  log.clear();
  send("ada", {.rightX = kFullTilt / 4});
  pass(1s);
  CHECK(log == Log(7, "rel 1 0"));
}

TEST_CASE_FIXTURE(Mapped, "mapping: a press turns the wheel at once, and repeats while it is held") {
  send("ada", {.buttons = 1 << north});
  CHECK(log.size() == 1);
  pass(600ms);
  send("ada", {});
  pass(1s);
  CHECK(log == Log(3, "wheel 0 -120"));
}

TEST_CASE_FIXTURE(Mapped, "mapping: a player's second gamepad has the keys of an empty seat until somebody takes it") {
  hub.setSeats({{"ada", 0}});
  send("ada", {.index = 0});
  send("ada", {.index = 2, .buttons = 1 << south});
  send("ada", {.index = 1, .buttons = 1 << south});
  CHECK(log == Log{"+17", "+103"});
  hub.setSeats({{"ada", 0}, {"bob", 1}});
  CHECK(log == Log{"+17", "+103", "-103"});
}

TEST_CASE_FIXTURE(Mapped, "mapping: the buttons that open a client's menu press neither Esc nor Enter") {
  hub.mapGamepads({.seats = {{{back, KEY_ESC}, {start, KEY_ENTER}}}});
  send("ada", {.buttons = 1 << leftShoulder | 1 << rightShoulder | 1 << back | 1 << start});
  CHECK(log.empty());
  send("ada", {.buttons = 1 << back});
  CHECK(log == Log{"+1"});
}
