// SPDX-License-Identifier: Apache-2.0
// Whose buttons open an emulator's menu, from a client's message to the desktop.

#include <doctest/doctest.h>

#include <random>

#include "input/input_hub.h"
#include "messages.h"
#include "recorder.h"

using namespace nestri;
using namespace nestri::test;

namespace {

enum Button : uint16_t { south = 1, east = 2, back = 64, start = 128, guide = 256 };
const Log kTap{"+59", "-59"};

struct Room {
  Room() {
    hub.mapGamepads({.menuKey = KEY_F1});
    hub.setSeats({{"guest", 0}, {"owner", 1}});
    hub.setGamepadsOnly({"guest"});
  }

  /// Sends these states and a release, and returns the keys that the desktop got.
  Log press(std::string_view viewer, std::vector<uint16_t> states) {
    states.push_back(0);
    for (const uint16_t buttons : states) {
      Bytes bytes = header(static_cast<uint8_t>(InputType::gamepad), 0, buttons, ++seq);
      bytes.resize(bytes.size() + 10);
      CHECK(hub.handle(viewer, bytes));
    }
    now += EmulatorChord::kPress;
    hub.releaseSilent();
    return std::exchange(log, {});
  }

  Log log;
  uint32_t seq = 0;
  InputHub::Clock::time_point now = InputHub::Clock::now();
  InputHub hub{std::make_unique<Recorder>(log), {}, [this] { return now; }};
};

}  // namespace

TEST_CASE_FIXTURE(Room, "emulator chord: guide, or Back with Start, of a player with the keyboard taps the key") {
  CHECK(press("owner", {guide}) == kTap);
  CHECK(press("owner", {back, back | start, start}) == kTap);
  CHECK(press("owner", {back, start}).empty());
  CHECK(press("owner", {back | start, back | start | south | east, back | start}).empty());
}

TEST_CASE_FIXTURE(Room, "emulator chord: no buttons of a guest press a key, until the keyboard is lent") {
  // NOLINTNEXTLINE(bugprone-random-generator-seed,cert-msc32-c,cert-msc51-cpp): a failure must repeat
  std::mt19937 random(80);
  for (int run = 0; run < 2000; ++run) {
    std::vector<uint16_t> states(1 + (random() % 4));
    for (uint16_t& buttons : states)
      buttons = static_cast<uint16_t>(random() & (south | back | start | guide));
    REQUIRE(press("guest", states).empty());
  }
  hub.setGamepadsOnly({});
  CHECK(press("guest", {guide}) == kTap);
}

TEST_CASE_FIXTURE(Room, "emulator chord: other games get no key") {
  hub.mapGamepads({});
  CHECK(press("owner", {guide}).empty());
}
