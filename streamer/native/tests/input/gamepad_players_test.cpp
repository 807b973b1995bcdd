// SPDX-License-Identifier: Apache-2.0
// Which of the game's gamepads a client's message moves.

#include <doctest/doctest.h>

#include <algorithm>
#include <random>

#include "input/input_hub.h"
#include "messages.h"

using namespace nestri;
using namespace nestri::test;

namespace {

class GameDevices final : public GamepadDevices {
 public:
  void set(int gamepad, const GamepadOwner& owner, const gamepads::State& state) override {
    const auto slot = static_cast<size_t>(gamepad);
    if (slot == plugged.size()) {
      plugged.push_back({.gamepad = gamepad});
      buttons.push_back(0);
    }
    // Throws if a lower gamepad was not plugged in first.
    plugged.at(slot).owner = owner;
    buttons.at(slot) = state.buttons;
  }
  std::vector<GamepadStatus> status() override { return plugged; }

  std::vector<GamepadStatus> plugged;
  std::vector<uint32_t> buttons;
};

constexpr int kNone = -1;

struct Couch {
  Couch() { restartEncoder(); }

  void restartEncoder() {
    hub.reset();
    hub = std::make_unique<InputHub>(nullInjector(), devices, [this] { return now; });
    hub->setSeats(seats);
  }
  /// The viewers by player number; an empty name leaves one out.
  void seat(const std::vector<std::string>& viewers, bool isFixed = true) {
    seats.clear();
    for (int player = 0; const std::string& viewer : viewers) {
      if (!viewer.empty())
        seats.push_back({.viewer = viewer, .player = player, .isFixed = isFixed});
      ++player;
    }
    hub->setSeats(seats);
  }
  void send(const std::string& viewer, uint16_t buttons, uint8_t index = 0) {
    Bytes bytes = header(static_cast<uint8_t>(InputType::gamepad), index, buttons, ++seqs[viewer]);
    bytes.resize(bytes.size() + 10);
    hub->handle(viewer, bytes);
  }
  [[nodiscard]] int heldSlot() const {
    const auto held = std::ranges::find(devices->buttons, 1U);
    return held == devices->buttons.end() ? kNone : static_cast<int>(held - devices->buttons.begin());
  }
  /// Presses a button and releases it. Returns the game's gamepad that had it down.
  int tap(const std::string& viewer, uint8_t index = 0) {
    send(viewer, 1, index);
    const int slot = heldSlot();
    send(viewer, 0, index);
    return slot;
  }
  void unplug(const std::string& viewer, uint8_t index) {
    hub->handle(viewer, header(static_cast<uint8_t>(InputType::unplug), index, 0, ++seqs[viewer]));
  }
  void openNewPage(const std::string& viewer) {
    hub->release(viewer);
    seqs[viewer] = 0;
  }

  std::shared_ptr<GameDevices> devices = std::make_shared<GameDevices>();
  InputHub::Clock::time_point now = InputHub::Clock::now();
  std::vector<SeatedPlayer> seats;
  std::map<std::string, uint32_t> seqs;
  std::unique_ptr<InputHub> hub;
};

}  // namespace

TEST_CASE_FIXTURE(Couch, "players: a seat has its gamepad whoever presses first, and a viewer without one has none") {
  seat({"ada", "bob", "eve"});
  CHECK(tap("eve") == 2);
  CHECK(tap("kim") == kNone);
  CHECK(tap("ada", 15) == 0);
}

TEST_CASE_FIXTURE(Couch, "players: outside a library, a lone gamepad is the first until another seat presses one") {
  seat({"ada", "bob"}, false);
  CHECK(tap("bob") == 0);
  restartEncoder();
  send("bob", 1);
  send("ada", 0);
  CHECK(heldSlot() == 0);
  CHECK(tap("ada") == 0);
  CHECK(tap("bob") == 1);
  seat({"", "bob"}, false);
  CHECK(tap("bob") == 1);
}

TEST_CASE_FIXTURE(Couch, "players: a gamepad that nobody presses takes no number") {
  seat({"ada"});
  send("ada", 0, 0);
  CHECK(tap("ada", 1) == 0);
  CHECK(hub->gamepadPlayers().size() == 1);
}

TEST_CASE_FIXTURE(Couch, "players: an unplugged second gamepad yields its number to a person") {
  seat({"ada"});
  tap("ada", 0);
  CHECK(tap("ada", 1) == 1);
  unplug("ada", 1);
  CHECK(hub->gamepadPlayers().size() == 1);
  seat({"ada", "bob"});
  CHECK(tap("bob") == 1);
  CHECK(tap("ada", 1) == 2);
}

TEST_CASE_FIXTURE(Couch, "players: a second gamepad takes a free number and keeps it") {
  seat({"ada", "bob"});
  tap("ada", 1);
  CHECK(tap("ada", 0) == 2);
  SUBCASE("when a lower one becomes free") {
    seat({"ada"});
  }
  SUBCASE("while both sleep") {
    unplug("ada", 0);
    unplug("ada", 1);
    tap("bob");
    CHECK(tap("bob", 1) == 3);
  }
  SUBCASE("after a reload") {
    seat({"", "bob"});
    openNewPage("ada");
    seat({"ada", "bob"});
    send("ada", 0, 0);
    send("ada", 0, 1);
  }
  SUBCASE("after a restart of the relay") {
    hub->releaseAll();
    seat({});
    seat({"ada", "bob"});
  }
  SUBCASE("after a restart of the encoder") {
    restartEncoder();
  }
  CHECK(tap("ada", 0) == 2);
  CHECK(tap("ada", 1) == 0);
}

TEST_CASE_FIXTURE(Couch, "players: a new device is the seat's player, also under the index of a second gamepad") {
  seat({"ada"});
  tap("ada", 1);
  tap("ada", 0);
  openNewPage("ada");
  CHECK(tap("ada", 0) == 0);
}

TEST_CASE_FIXTURE(Couch, "players: a seat that is swapped with a second gamepad leaves it its old number") {
  seat({"ada"});
  tap("ada");
  tap("ada", 1);
  seat({"ada", "", "bob"});
  CHECK(tap("bob") == 2);
  seat({"ada", "bob"});
  CHECK(tap("bob") == 1);
  CHECK(tap("ada", 1) == 2);
}

TEST_CASE_FIXTURE(Couch, "players: a held button is released") {
  seat({"ada", "bob"});
  send("ada", 1);
  SUBCASE("by a swap") {
    seat({"bob", "ada"});
  }
  SUBCASE("with the seat") {
    seat({"kim"});
  }
  SUBCASE("with the connection") {
    hub->release("ada");
  }
  SUBCASE("when the gamepad sleeps") {
    unplug("ada", 0);
  }
  SUBCASE("when the client falls silent") {
    now += GamepadSlots::kSilence;
    hub->releaseSilent();
  }
  CHECK(heldSlot() == kNone);
}

TEST_CASE_FIXTURE(Couch, "players: of two states the newer one holds, also when the numbers wrap around") {
  seat({"ada"});
  seqs["ada"] = 0xFFFFFFFE;
  tap("ada");
  seqs["ada"] = 0xFFFFFFFE;
  CHECK(tap("ada") == kNone);
}

TEST_CASE_FIXTURE(Couch, "players: sixteen gamepads of one viewer do not lock a later seat out") {
  seat({"ada"});
  for (int index = 0; index < gamepads::kMaxGamepads; ++index)
    CHECK(tap("ada", static_cast<uint8_t>(index)) == index);
  seat({"ada", "bob"});
  CHECK(tap("bob") == 1);
  CHECK(tap("ada", 1) == kNone);
}

TEST_CASE_FIXTURE(Couch, "players: the game never gets Back and Start of the menu's chord") {
  seat({"ada"});
  send("ada", 0xF0);
  CHECK(devices->buttons[0] == 0x30);
  send("ada", 0xC0);
  CHECK(devices->buttons[0] == 0);
  send("ada", 0);
  send("ada", 0xC0);
  CHECK(devices->buttons[0] == 0xC0);
}

TEST_CASE("players: four seats move their own gamepads after any sequence of events") {
  for (unsigned seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    Couch couch;
    std::vector<std::string> viewers{"a", "b", "c", "d"};
    std::map<std::string, uint8_t> indexes;
    for (int step = 0; step < 200; ++step) {
      std::string& viewer = viewers[random() % 4];
      switch (random() % 6) {
        case 0:
          std::swap(viewer, viewers[random() % 4]);
          break;
        case 1:
          couch.openNewPage(viewer);
          indexes[viewer] = static_cast<uint8_t>(random() % 16);
          break;
        case 2:
          couch.unplug(viewer, std::exchange(indexes[viewer], static_cast<uint8_t>(random() % 16)));
          break;
        case 3:
          couch.hub->release(std::exchange(viewer, std::to_string(step)));
          break;
        case 4:
          couch.restartEncoder();
          break;
        default:
          couch.hub->releaseAll();
          couch.seat({});
      }
      couch.seat(viewers);
      const size_t player = random() % 4;
      REQUIRE(couch.tap(viewers[player], indexes[viewers[player]]) == static_cast<int>(player));
    }
  }
}
