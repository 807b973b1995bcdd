// SPDX-License-Identifier: Apache-2.0
// A session that is connected to a second webrtcbin.
#pragma once

#include <doctest/doctest.h>

#include <optional>

#include "peer.h"
#include "session/session.h"
#include "support.h"

namespace nestri::test {

/// A session with a peer that answers its offers.
struct Link {
  EventLog log;
  Session session;
  std::optional<Peer> peer;
  size_t offersAnswered = 0;

  explicit Link(SessionOptions options) : session(std::move(options), log.sink()) {}

  void start() {
    const auto started = session.start();
    REQUIRE_MESSAGE(started, (started ? "" : started.error().message));
    connect();
  }

  /// Answers the next offer with a new peer and waits for media.
  void connect() {
    peer.emplace();
    REQUIRE(eventually([&] { return log.all<OfferEvent>().size() > offersAnswered; }));
    const auto answered = session.setAnswer(peer->answer(log.all<OfferEvent>()[offersAnswered].sdp));
    REQUIRE_MESSAGE(answered, (answered ? "" : answered.error().message));
    ++offersAnswered;
    REQUIRE(eventually([&] { return peer->videoFrames > 5; }));
  }

  uint64_t keyFrames(KeyFrameReason reason) { return session.stats().keyFrames[static_cast<size_t>(reason)]; }
};

}  // namespace nestri::test
