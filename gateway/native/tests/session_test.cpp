// SPDX-License-Identifier: Apache-2.0
// Control, input and the line, with a real ENet client.
#include "rig.h"
#include "stream/inbox.h"

#include <doctest/doctest.h>

namespace nestri::gateway {

namespace {

const Message kPressA = inputOf(3, {0, 'A', 0x80, 0, 0, 0});
/// Pad 1 with A and up, both triggers, and the left stick at the bottom right.
const Message kGamepad = inputOf(0x0c, {0, 0, 1, 0, 2, 0, 0, 0, 1, 0x10, 7, 9, 0xFF, 0x7F, 0, 0x80, 0, 0, 5, 0});

struct Session : Rig {
  InputMessage last() { return toRoom.empty() ? InputMessage() : decodeInput(toRoom.back()).value_or(InputMessage()); }

  InputMessage say(const Message& message) {
    wait(5);
    send(cipher.seal(message));
    return last();
  }

  double number(const char* event, const std::string& name) {
    const auto& numbers = lastEvent[event].numbers;
    return std::map<std::string, double>(numbers.begin(), numbers.end()).at(name);
  }

  /// Returns how many video datagrams leave at once.
  size_t show(size_t bytes, bool isKeyFrame) {
    session.takeFrame({Codec::av1, Data(bytes), isKeyFrame});
    wait(1);
    return std::exchange(sent[kVideo.port], {}).size();
  }
};

TEST_CASE("control packets may overtake each other within the window, but not repeat") {
  ControlCipher app(Rig::kKey, ControlCipher::client), host(Rig::kKey, ControlCipher::host);
  const Data first = app.seal(kPressA), second = app.seal(kPressA);
  Data newest;
  for (uint32_t i = 1; i < ControlCipher::kWindow; ++i)
    newest = app.seal(kPressA);
  CHECK(host.open(newest));
  CHECK(host.open(second));
  CHECK_FALSE(host.open(second));
  CHECK_FALSE(host.open(newest));
  CHECK_FALSE(host.open(first));
}

TEST_CASE_FIXTURE(Session, "forged, reflected and replayed control packets are counted and have no effect") {
  start();
  const Data wheel = cipher.seal(inputOf(0x0a, {0, 120}));
  for (size_t at = 0; at < wheel.size(); ++at) {
    Data forged = wheel;
    forged[at] ^= 0x40;
    send(forged);
  }
  ControlCipher host(kKey, ControlCipher::host);
  host.seal(kPressA);
  send(host.seal(kPressA));
  CHECK(toRoom.empty());
  send(wheel);
  send(wheel);
  CHECK(toRoom.size() == 1);
  wait(1000);
  CHECK(number("stats", "refusedPackets") == wheel.size() + 2);
}

TEST_CASE_FIXTURE(Session, "a peer without the key gets no video, and loses its place after two seconds") {
  dial({2, 20}, 78);
  CHECK(route.controlSource == 0);
  dial({2, 20});
  ping({2, 21});
  show(100, true);
  wait(2001);
  start();
  dial({1, 22});
  ping({1, 21});
  CHECK(route.controlSource == kControl.source());
  CHECK(show(100, true) == 3);
  CHECK(sent[21].empty());
}

TEST_CASE("ENet gets neither fragments nor empty packets") {
  Data fragment(26);
  fragment[2] = ENET_PROTOCOL_COMMAND_SEND_FRAGMENT;
  CHECK_FALSE(EnetDatagram::read(fragment));
  CHECK_FALSE(EnetDatagram::read(Data{0, 0, ENET_PROTOCOL_COMMAND_SEND_RELIABLE, 0, 0, 9, 0, 0}));
}

TEST_CASE_FIXTURE(Session, "video starts with a key frame, also after one that is too large, and leaves in bursts") {
  start();
  CHECK(show(100, false) == 0);
  CHECK(keyFrameRequests == 1);
  wait(700);
  CHECK(keyFrameRequests == 2);
  CHECK(show(40'000, true) == 32);
  CHECK(show(5'000'000, false) == 16);
  CHECK(show(100, false) == 0);
  CHECK(keyFrameRequests == 3);
}

TEST_CASE_FIXTURE(Session, "a lost probe is no delay, and a queue of seconds is measured and survived") {
  start();
  wait(100);
  sent.clear();
  wait(900);
  exchange();
  CHECK(number("link", "ageMs") == 0);
  std::deque<std::vector<Data>> queue(60);
  for (int step = 0; step < 150; ++step) {
    wait(100);
    queue.push_back(std::exchange(sent[kControl.port], {}));
    for (const Data& datagram : queue.front())
      app->receive(datagram);
    queue.pop_front();
    app->send(cipher.seal({MessageType::probe}));
    for (const Data& datagram : app->service().datagrams)
      session.takeDatagram(kControl, datagram, nowUs);
  }
  CHECK(number("link", "delayMs") == 6000);
  CHECK_FALSE(lastEvent.contains("ended"));
  wait(10'001);
  CHECK(lastEvent["ended"].text == "the app has stopped answering");
}

TEST_CASE_FIXTURE(Session, "a loss report divides the sent bytes into received and lost") {
  start();
  show(10'000, true);
  exchange();
  CHECK(number("link", "mediaBytes") == 10'000);
  wait(100);
  const auto probes = std::exchange(sent[kControl.port], {});
  send(cipher.seal({MessageType::loss, {0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 10, 0, 2, 0, 7, 0, 1, 20, 0, 1}}));
  sent[kControl.port] = probes;
  exchange();
  CHECK(number("link", "lostBytes") == 4 * 1072);
  CHECK(number("link", "receivedBytes") == 8 * 1072);
}

TEST_CASE_FIXTURE(Session, "keys, mouse, text and gamepads become the room's messages") {
  start();
  CHECK(say(kPressA).code == KEY_A);
  CHECK(say(inputOf(8, {3})).code == BTN_RIGHT);
  CHECK(say(inputOf(7, {0xFF, 0xFE, 0, 3})).x == -2);
  CHECK(say(inputOf(5, {0, 0, 0, 20, 0, 0, 0, 9, 0, 100})).y == 65535 / 5);
  CHECK(say(inputOf(0x0a, {0, 120})).y == -120);
  CHECK(say(inputOf(0x55000001, {0, 120})).x == 120);
  CHECK(say(inputOf(0x17, {0xC3, 0xA9})).text == "é");
  const InputMessage pad = say(kGamepad);
  CHECK(pad.gamepadIndex == 1);
  CHECK(pad.gamepad.buttons == 1);
  CHECK(std::ranges::equal(pad.gamepad.axes, std::array{32767, 32767, 7, 0, -5, 9, 0, -1}));
  CHECK(say(inputOf(0x0c, Data(20))).type == InputType::unplug);
}

TEST_CASE_FIXTURE(Session, "input needs its right") {
  start();
  session.input().setRights({"me"});
  say(kGamepad);
  session.input().setRights({"me", true});
  say(kPressA);
  CHECK(toRoom.empty());
  session.input().setRights({"me", true, true, true});
  wait(1);
  CHECK(last().type == InputType::screen);
  CHECK(last().x == 1280);
}

TEST_CASE_FIXTURE(Session, "rumble reaches its own player, and stops after its length") {
  start();
  say(kGamepad);
  for (const uint8_t letter : {'m', 'h'})
    session.input().takeRumble(Data{1, 1, 2, 3, 4, 5, 100, 0, 0, 0, letter, 'e'}, nowUs / 1000);
  wait(99);
  exchange();
  CHECK(toApp[MessageType::rumble] == std::vector<Data>{{0, 0, 0, 0, 1, 0, 2, 3, 4, 5}});
  wait(1);
  exchange();
  CHECK(toApp[MessageType::rumble].back() == Data{0, 0, 0, 0, 1, 0, 0, 0, 0, 0});
}

TEST_CASE_FIXTURE(Session, "a modifier that a key only names is pressed around it, and a held one stays down") {
  start();
  // Releases are negative.
  const auto keysFor = [&](const Message& message) {
    toRoom.clear();
    say(message);
    std::vector<int> keys;
    for (const auto& bytes : toRoom) {
      if (const auto input = decodeInput(bytes); input && input->type == InputType::key)
        keys.push_back(input->pressed ? input->code : -input->code);
    }
    return keys;
  };
  CHECK(keysFor(inputOf(3, {0, '2', 0x80, 1, 0, 0})) == std::vector{KEY_LEFTSHIFT, KEY_2, -KEY_LEFTSHIFT});
  CHECK(keysFor(inputOf(4, {0, '2', 0x80, 1, 0, 0})) == std::vector{-KEY_2});
  CHECK(keysFor(inputOf(3, {0, 0xA1, 0x80, 1, 0, 0})) == std::vector{KEY_RIGHTSHIFT});
  CHECK(keysFor(inputOf(3, {0, 'A', 0x80, 3, 0, 0})) == std::vector{KEY_LEFTCTRL, KEY_A, -KEY_LEFTCTRL});
}

TEST_CASE_FIXTURE(Session, "the end releases held input, says goodbye and lets nothing more through") {
  start();
  say(kPressA);
  say(kGamepad);
  toRoom.clear();
  session.end("");
  CHECK(say(kPressA).type == InputType::unplug);
  toRoom.pop_back();
  CHECK((last().code == KEY_A && !last().pressed));
  CHECK(toApp[MessageType::goodbye].size() == 1);
  CHECK(show(100, true) == 0);
  wait(500);
  CHECK_FALSE(session.tick());
}

TEST_CASE("a full inbox refuses media but not commands") {
  Inbox inbox;
  const Inbox::Task nothing = [] {};
  CHECK(inbox.post(nothing, Inbox::kMaxBytes));
  CHECK_FALSE(inbox.post(nothing, 1));
  CHECK(inbox.post(nothing));
  inbox.runNext(0);
  CHECK(inbox.post(nothing, 1));
}

}  // namespace

}  // namespace nestri::gateway
