// SPDX-License-Identifier: Apache-2.0
// Clicks land where they were made, even if messages are lost or reordered.

#include <doctest/doctest.h>

#include <deque>
#include <memory>
#include <random>
#include <vector>

#include "input/input_hub.h"
#include "messages.h"

using namespace nestri;
using namespace nestri::test;

namespace {

constexpr uint16_t kLeft = 0x110;

struct Place {
  int x = 0;
  int y = 0;
  bool operator==(const Place&) const = default;
};

/// A desktop without borders: where its pointer is, and where it was at each press and release.
struct Screen {
  Place pointer;
  std::vector<Place> clicks;
  int wheelAt = 0;
};

class ScreenInjector final : public InputInjector {
 public:
  explicit ScreenInjector(Screen& screen) : screen_(screen) {}
  void key(uint16_t, bool) override { screen_.clicks.push_back(screen_.pointer); }
  void button(uint16_t, bool) override { screen_.clicks.push_back(screen_.pointer); }
  void wheel(int, int) override { screen_.wheelAt = screen_.pointer.x; }
  void relative(int dx, int dy) override {
    screen_.pointer.x += dx;
    screen_.pointer.y += dy;
  }
  void absolute(uint16_t x, uint16_t y) override { screen_.pointer = {x, y}; }
  void locks(bool, bool) override {}
  void text(std::string_view) override {}
  void flush() override {}

 private:
  Screen& screen_;
};

struct Room {
  Screen screen;
  InputHub hub{std::make_unique<ScreenInjector>(screen), nullptr, &InputHub::Clock::now};

  void take(const Bytes& message) { CHECK(hub.handle("a", message)); }
};

/// Two channels of a bad network: `input` keeps its order, `motion` loses one message in ten and shuffles the rest.
class Network {
 public:
  Network(Room& room, uint32_t seed) : room_(room), random_(seed) {}

  uint32_t below(uint32_t end) { return static_cast<uint32_t>(random_() % end); }
  void input(Bytes message) { ordered_.push_back(std::move(message)); }
  void motion(Bytes message) {
    if (below(10) != 0)
      loose_.push_back(std::move(message));
  }

  /// Delivers some of what is on its way, or all of it.
  void deliver(bool all = false) {
    while (!ordered_.empty() || !loose_.empty()) {
      if (!all && ordered_.size() + loose_.size() < 20 && below(3) == 0)
        return;
      if (loose_.empty() || (!ordered_.empty() && below(2) == 0)) {
        room_.take(ordered_.front());
        ordered_.pop_front();
      } else {
        std::swap(loose_[below(static_cast<uint32_t>(loose_.size()))], loose_.back());
        room_.take(loose_.back());
        loose_.pop_back();
      }
    }
  }

 private:
  Room& room_;
  std::mt19937 random_;
  std::deque<Bytes> ordered_;
  std::vector<Bytes> loose_;
};

}  // namespace

TEST_CASE("10,000 clicks of a free mouse land where they were made on a network that loses and shuffles motion") {
  Room room;
  Network network(room, 1);
  std::vector<Place> made;
  uint32_t seq = 0;
  for (int i = 0; i < 10'000; ++i) {
    const auto random = [&] { return static_cast<int>(network.below(65536)); };
    for (uint32_t moves = network.below(4); moves > 0; --moves)
      network.motion(pair(0x12, random(), random(), ++seq));
    for (const bool pressed : {true, false}) {
      made.push_back({random(), random()});
      network.input(pair(0x12, made.back().x, made.back().y, ++seq));
      network.input(button(kLeft, pressed, ++seq));
    }
    network.deliver();
  }
  network.deliver(true);
  CHECK(room.screen.clicks == made);
}

TEST_CASE("10,000 shots of a captured mouse go where it aimed, and no movement counts twice") {
  Room room;
  Network network(room, 2);
  std::vector<Place> made;
  Place aim;
  uint32_t seq = 0;
  network.input(total(0, 0, ++seq));
  const auto move = [&](auto&& send) {
    const Place by{static_cast<int>(network.below(400)) - 200, static_cast<int>(network.below(400)) - 200};
    aim = {aim.x + by.x, aim.y + by.y};
    send(pair(0x11, by.x, by.y, ++seq));
  };
  for (int i = 0; i < 10'000; ++i) {
    for (uint32_t moves = network.below(6); moves > 0; --moves)
      move([&](Bytes message) { network.motion(std::move(message)); });
    for (const bool pressed : {true, false}) {
      move([&](Bytes message) { network.input(std::move(message)); });
      network.input(total(aim.x, aim.y, ++seq));
      network.input(button(kLeft, pressed, ++seq));
      made.push_back(aim);
    }
    network.deliver();
  }
  network.deliver(true);
  CHECK(room.screen.clicks == made);
  CHECK(room.screen.pointer == aim);
}

TEST_CASE_FIXTURE(Room,
                  "a click that motion has overtaken acts where it was made, and the pointer stays where it is now") {
  take(pair(0x12, 900, 900, 4));  // the way to the next target
  take(pair(0x12, 100, 100, 2));
  take(button(kLeft, true, 3));
  CHECK(screen.clicks == std::vector<Place>{{100, 100}});
  CHECK(screen.pointer == Place{900, 900});
}

TEST_CASE_FIXTURE(Room, "the wheel and keys act where the pointer was, too") {
  take(pair(0x12, 100, 0, 1));
  take(pair(0x12, 700, 0, 4));
  take(pair(3, 0, 120, 2));
  take(key(16, true, 3));
  CHECK(screen.wheelAt == 100);
  CHECK(screen.clicks == std::vector<Place>{{100, 0}});
  CHECK(screen.pointer.x == 700);
}

TEST_CASE_FIXTURE(Room, "a page from before there were totals plays as it did") {
  take(pair(0x11, 10, 0, 1));
  take(pair(0x11, 10, 0, 3));
  take(pair(0x11, 10, 0, 2));
  take(button(kLeft, true, 4));
  CHECK(screen.clicks == std::vector<Place>{{30, 0}});
}

TEST_CASE_FIXTURE(Room, "a room that is new to a page takes its sum as it is") {
  take(total(5000, -70, 900));
  take(button(kLeft, true, 901));
  CHECK(screen.pointer == Place{0, 0});
  take(total(5010, -70, 903));  // 902 was lost
  CHECK(screen.pointer == Place{10, 0});
}

TEST_CASE_FIXTURE(Room, "a sum that begins anew moves nothing, and one that wraps around goes on") {
  take(total(0, 0, 1));
  take(pair(0x11, 50, 0, 2));
  take(total(0, 0, 3));
  CHECK(screen.pointer == Place{50, 0});
  hub.release("a");
  take(total(2147483640, 0, 4));
  take(total(-2147483636, 0, 5));
  CHECK(screen.pointer == Place{70, 0});
}
