// SPDX-License-Identifier: Apache-2.0
// A session and an ENet client, joined in memory, with a clock that the test moves.
#pragma once

#include "stream/app_session.h"

namespace nestri::gateway {

struct Rig {
  static constexpr Key kKey{1, 2, 3};
  static constexpr Path kControl{1, 10}, kVideo{1, 11};

  int64_t nowUs = 1'000'000;
  Route route{"video-ping-01234", "audio-ping-01234", 77};
  Path from = kControl;
  std::unique_ptr<EnetLink> app;
  ControlCipher cipher{kKey, ControlCipher::client};
  /// By the app's port.
  std::map<uint16_t, std::vector<Data>> sent;
  std::vector<Data> toRoom;
  std::map<MessageType, std::vector<Data>> toApp;
  std::map<std::string, Event> lastEvent;
  int keyFrameRequests = 0;
  AppSession session{
      kKey,
      0,
      route,
      {[this](const Path& path, std::span<const Data> all) { std::ranges::copy(all, back_inserter(sent[path.port])); },
       [this](Channel, Bytes bytes) { return !toRoom.emplace_back(bytes.begin(), bytes.end()).empty(); },
       [this] { ++keyFrameRequests; }, [this](const Event& event) { lastEvent[event.type] = event; },
       [this] { return nowUs; }}};

  Rig() {
    session.play({1024, 5, 1280, 720});
    session.input().setRights({"me", true, true, false});
    wait(0);
  }

  void wait(int64_t ms) {
    nowUs += 1000 * ms;
    enet_time_set(nowUs / 1000);
    session.tick();
  }

  /// Carries control datagrams both ways.
  void exchange() {
    for (int round = 0; round < 3; ++round) {
      for (const Data& datagram : std::exchange(sent[from.port], {}))
        app->receive(datagram);
      const EnetLink::Output output = app->service();
      for (const Data& datagram : output.datagrams)
        session.takeDatagram(from, datagram, nowUs);
      for (const Data& packet : output.packets) {
        if (const auto message = cipher.open(packet))
          toApp[message->type].push_back(message->body);
      }
      session.tick();
    }
  }

  void dial(Path path = kControl, uint32_t connectData = 77) {
    from = path;
    app = EnetLink::create();
    app->connect(connectData);
    exchange();
  }

  void send(const Data& packet) {
    app->send(packet);
    exchange();
  }

  void ping(Path path) {
    Data datagram(20);
    std::ranges::copy(route.videoPing, datagram.begin());
    session.takeDatagram(path, datagram, nowUs);
  }

  void start() {
    dial();
    send(cipher.seal({MessageType::keyFrame}));
    ping(kVideo);
  }
};

inline Message inputOf(uint32_t kind, const Data& fields) {
  Message message{MessageType::input, Data(8 + fields.size())};
  storeBe<4>(&message.body[0], 4 + fields.size());
  storeLe32(&message.body[4], kind);
  std::ranges::copy(fields, message.body.begin() + 8);
  return message;
}

}  // namespace nestri::gateway
