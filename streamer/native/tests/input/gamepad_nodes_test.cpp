// SPDX-License-Identifier: Apache-2.0
// Socket gamepads, opened directly, without the preload library.

#include <doctest/doctest.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <optional>
#include <semaphore>
#include <string>
#include <vector>

#include "gamepad/gamepads.h"

using namespace nestri;
using namespace std::chrono_literals;

namespace {

constexpr int kDeadlineMs = 10'000;
const GamepadOwner kAnna{"anna", 0};

struct Rig {
  Rig() { REQUIRE(mkdtemp(folder.data()) != nullptr); }
  ~Rig() { std::filesystem::remove_all(folder); }
  Rig(const Rig&) = delete;
  Rig& operator=(const Rig&) = delete;

  std::shared_ptr<Gamepads> open(const std::string& within = "") {
    return openGamepadNodes(
        folder + within,
        [this](const Rumble& update) {
          rumble = update;
          rumbles.release();
        },
        [this](std::string message) { troubles.push_back(std::move(message)); });
  }
  [[nodiscard]] bool has(const char* node) const { return std::filesystem::exists(folder + "/" + node); }

  std::string folder = "/tmp/nestri-pads-XXXXXX";
  Rumble rumble;
  std::counting_semaphore<> rumbles{0};
  std::vector<std::string> troubles;
};

class Game {
 public:
  explicit Game(const std::string& node) {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    node.copy(address.sun_path, sizeof(address.sun_path) - 1);
    REQUIRE(connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0);
    send(gamepads::Request{gamepads::Request::greeting, sizeof(input_event), 0, 0, 0, 0, 0});
  }
  ~Game() { close(socket_); }
  Game(const Game&) = delete;
  Game& operator=(const Game&) = delete;

  template <typename Packet>
  void send(const Packet& packet) const {
    REQUIRE(::send(socket_, &packet, sizeof(packet), MSG_NOSIGNAL) == static_cast<ssize_t>(sizeof(packet)));
  }
  void play(uint16_t effect) const { send(input_event{.time = {}, .type = EV_FF, .code = effect, .value = 1}); }

  /// Nothing = the pad is unplugged.
  [[nodiscard]] std::optional<input_event> read() const {
    pollfd node{socket_, POLLIN, 0};
    REQUIRE(poll(&node, 1, kDeadlineMs) == 1);
    input_event event{};
    return recv(socket_, &event, sizeof(event), 0) == static_cast<ssize_t>(sizeof(event)) ? std::optional(event)
                                                                                          : std::nullopt;
  }

 private:
  const int socket_ = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
};

}  // namespace

TEST_CASE("a game lets a pad rumble, reads what its player does, and that it is unplugged") {
  Rig rig;
  const auto gamepads = rig.open();
  gamepads->set(0, kAnna, {});
  const Game game(rig.folder + "/event0");
  game.send(gamepads::Request{gamepads::Request::upload, 3, 1000, 500, 400, 0, 0});
  game.play(3);
  REQUIRE(rig.rumbles.try_acquire_for(10s));
  CHECK(rig.rumble.owner.viewer == "anna");
  CHECK(rig.rumble.strong == 1000);
  CHECK(gamepads->readers()[0] == 1);
  CHECK(gamepads->readers()[1] == -1);
  gamepads->set(0, kAnna, {.buttons = 1});
  const auto pressed = game.read();
  REQUIRE(pressed);
  CHECK(pressed->type == EV_KEY);
  CHECK(pressed->code == BTN_A);
  CHECK(pressed->value == 1);
  CHECK(game.read()->type == EV_SYN);
  gamepads->stop();
  CHECK_FALSE(game.read());
}

TEST_CASE("of what a game writes at once each event counts, and less than one does nothing") {
  Rig rig;
  const auto gamepads = rig.open();
  gamepads->set(0, kAnna, {});
  const Game game(rig.folder + "/event0");
  game.send(gamepads::Request{gamepads::Request::upload, 3, 1000, 0, 400, 0, 0});
  game.send(char{1});
  const input_event quieter{.time = {}, .type = EV_FF, .code = FF_GAIN, .value = 0x8000};
  const input_event play{.time = {}, .type = EV_FF, .code = 3, .value = 1};
  game.send(std::array{quieter, play});
  REQUIRE(rig.rumbles.try_acquire_for(10s));
  CHECK(rig.rumble.strong == 500);
}

TEST_CASE("pads go with their server, and leave those of the next one alone") {
  Rig rig;
  auto ended = rig.open();
  ended->set(0, kAnna, {});
  ended->stop();
  CHECK_FALSE(rig.has("event0"));
  ended->set(0, kAnna, {});
  const auto next = rig.open();
  next->set(0, kAnna, {});
  ended.reset();
  CHECK(rig.has("event0"));
  CHECK(rig.has(".state0"));
}

TEST_CASE("pads of a process that crashed are not left for games to find") {
  Rig rig;
  std::filesystem::create_symlink("/dev/input/event7", rig.folder + "/event7");
  const auto gamepads = rig.open();
  CHECK(std::filesystem::is_empty(rig.folder));
}

TEST_CASE("why no pad can be plugged in is told once, and anew after one could") {
  Rig rig;
  const auto gamepads = rig.open("/later");
  for (int i = 0; i < 3; ++i)
    gamepads->set(0, kAnna, {});
  REQUIRE(rig.troubles.size() == 1);
  CHECK(rig.troubles[0] == "no gamepad can be plugged in at " + rig.folder + "/later: No such file or directory");
  std::filesystem::create_directory(rig.folder + "/later");
  gamepads->set(0, kAnna, {});
  CHECK(rig.has("later/event0"));
  std::filesystem::remove_all(rig.folder + "/later");
  gamepads->set(1, kAnna, {});
  CHECK(rig.troubles.size() == 2);
}
