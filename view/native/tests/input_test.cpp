// SPDX-License-Identifier: Apache-2.0
// The input messages that the window sends, checked with the room's decoder.
#include "input/fingers.h"

#include <doctest/doctest.h>

#include <utility>

namespace nestri::view {
namespace {

struct Player {
  bool isOpen = true;
  std::string said;
  InputSender sender{[this](Channel channel, std::span<const uint8_t> bytes) {
    const auto message = decodeInput(bytes);
    REQUIRE(message);
    if (isOpen)
      said += (channel == Channel::motion ? "~" : "") + describe(*message) + "; ";
    return isOpen;
  }};
  Fingers fingers{sender};

  /// What was sent since the last call; `~` marks the channel that may lose it.
  std::string sent() { return std::exchange(said, {}); }

  static std::string describe(const InputMessage& message) {
    const std::string xy = std::to_string(message.x) + "," + std::to_string(message.y);
    switch (message.type) {
      case InputType::relative:
        return "by " + xy;
      case InputType::absolute:
        return "to " + xy;
      case InputType::total:
        return "total " + xy;
      case InputType::wheel:
        return "wheel " + xy;
      case InputType::held:
        return "held " + std::to_string(message.heldCodes[0]);
      case InputType::gamepad:
        return "pad " + std::to_string(message.gamepad.buttons) + " " + std::to_string(message.gamepad.axes[0]);
      default:
        return (message.pressed ? "down " : "up ") + std::to_string(message.code);
    }
  }
};

TEST_CASE_FIXTURE(Player, "view: movements are summed, and a press brings along those that may be lost") {
  sender.moveBy(3, -4);
  sender.tick(1000);
  sender.moveBy(1, 1);
  sender.moveBy(1, 1);
  CHECK(sender.tick(1001) == 3);
  sender.press(BTN_LEFT, true);
  CHECK(sent() == "total 0,0; ~by 3,-4; by 2,2; total 5,-2; down 272; ");
}

TEST_CASE_FIXTURE(Player, "view: what is held is repeated until it is let go, and what was never sent is not held") {
  isOpen = false;
  sender.press(KEY_Q, true);
  isOpen = true;
  sender.press(KEY_W, true);
  sender.tick(1000);
  sender.releaseAll();
  sender.tick(2000);
  CHECK(sent() == "down 17; held 17; up 17; ");
}

TEST_CASE_FIXTURE(Player, "view: a fine wheel loses no fraction") {
  sender.wheel(0, 7.5);
  sender.wheel(0, 7.5);
  CHECK(sent() == "wheel 0,7; wheel 0,8; ");
}

TEST_CASE_FIXTURE(Player, "view: a pad's shortest press and last place arrive for sure, and at rest it is silent") {
  sender.gamepad(0, {.buttons = 1});
  sender.gamepad(0, {});
  sender.gamepad(0, {.sticks = {900}});
  sender.tick(1000);
  sender.gamepad(0, {});
  for (int nowMs = 1010; nowMs < 3000; nowMs += 10)
    sender.tick(nowMs);
  CHECK(sent() == "pad 1 0; pad 0 0; ~pad 0 900; ~pad 0 0; pad 0 0; ");
  sender.gamepad(0, {.buttons = 1});
  sender.tick(3300);
  CHECK(sent() == "pad 1 0; pad 1 0; ");
}

TEST_CASE_FIXTURE(Player, "view: fingers") {
  fingers.down(1, 0, 1, 0);
  SUBCASE("a tap clicks") {
    fingers.up(1, 100);
    fingers.tick(150);
    CHECK(sent() == "to 0,65535; down 272; up 272; ");
  }
  SUBCASE("a long press is the right button") {
    fingers.tick(500);
    fingers.up(1, 600);
    CHECK(sent() == "to 0,65535; down 273; up 273; ");
  }
  SUBCASE("one that moves drags") {
    fingers.move(1, 1, 0);
    fingers.up(1, 100);
    CHECK(sent() == "to 0,65535; down 272; to 65535,0; up 272; ");
  }
  SUBCASE("two scroll") {
    fingers.down(2, .1, 1, 10);
    fingers.move(2, .1, .75);
    fingers.up(1, 100);
    fingers.up(2, 100);
    CHECK(sent() == "to 0,65535; wheel 0,300; ");
  }
}

}  // namespace
}  // namespace nestri::view
