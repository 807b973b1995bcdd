// SPDX-License-Identifier: Apache-2.0
// Capture timing, with simulated programs and a fake clock.

#include <doctest/doctest.h>

#include <algorithm>
#include <random>
#include <vector>

#include "capture/pace.h"
#include "common/screen_phase.h"

using namespace nestri;

namespace {

constexpr int64_t kMs = 1'000'000;
constexpr int64_t kSecond = 1'000 * kMs;
constexpr int64_t kPeriod = kSecond / 60;

struct Taken {
  int64_t at;
  int64_t drawnAt;
};

/// What is taken in ten seconds of a program that draws after each of `betweenNs` in turn. `steps`: parts of a picture.
std::vector<Taken> play(Pace& pace, const std::vector<int64_t>& betweenNs, int steps = 1) {
  std::vector<Taken> all;
  int64_t drawnAt = -1;
  bool isNew = false;
  const auto takeUntil = [&](int64_t end) {
    const int64_t at = std::max(pace.dueAt(), drawnAt);
    if (!isNew || at >= end)
      return;
    pace.taken(at);
    all.push_back({at, drawnAt});
    isNew = false;
  };
  int64_t now = 0;
  for (size_t i = 0; now < 10 * kSecond; ++i) {
    for (int step = 0; step < steps; ++step) {
      const int64_t at = now + step * kMs / 2;
      takeUntil(at);
      drawnAt = at;
      isNew = true;
      pace.drawn(at);
    }
    now += betweenNs[i % betweenNs.size()];
  }
  return all;
}

int64_t longestWait(const std::vector<Taken>& all) {
  // The first second is for getting to know the program.
  int64_t longest = 0;
  for (const Taken& one : all)
    longest = one.at < kSecond ? longest : std::max(longest, one.at - one.drawnAt);
  return longest;
}

}  // namespace

TEST_CASE("programs that draw about as often as the stream has frames, or less, are taken when they draw") {
  for (const double fps : {4.0, 30.0, 59.0, 60.0, 60.2, 62.5}) {
    CAPTURE(fps);
    Pace pace(60);
    const auto taken = play(pace, {static_cast<int64_t>(1e9 / fps)});
    CHECK_FALSE(pace.isChosen());
    CHECK(longestWait(taken) == 0);
    CHECK(static_cast<double>(taken.size()) >= 10 * fps - 2);
  }
}

TEST_CASE("a program whose timer is uneven is not taken for a fast one") {
  Pace pace(60);
  const auto taken = play(pace, {13 * kMs, 20 * kMs, 15 * kMs, 19 * kMs});
  CHECK_FALSE(pace.isChosen());
  CHECK(longestWait(taken) == 0);
  CHECK(taken.size() >= 595);
}

TEST_CASE("nor is one whose pictures take 70 to 130 % of their time by chance, unless it is faster") {
  std::mt19937 chance(1);
  Pace pace(60);
  int64_t at = 0;
  const auto chosenOf = [&](int drawings, int fps) {
    int chosen = 0;
    for (int i = 0; i < drawings; ++i) {
      pace.drawn(at += kSecond / fps * static_cast<int64_t>(70 + chance() % 61) / 100);
      chosen += pace.isChosen() ? 1 : 0;
    }
    return chosen;
  };
  chosenOf(120, 60);
  CHECK(chosenOf(3600, 60) == 0);
  chosenOf(75, 75);
  CHECK(chosenOf(3600, 75) == 3600);
}

TEST_CASE("a program that draws a picture in several steps costs no more frames than any other") {
  Pace pace(60);
  const auto taken = play(pace, {kPeriod}, 4);
  CHECK_FALSE(pace.isChosen());
  CHECK(taken.size() <= 645);
}

TEST_CASE("of a faster program the newest picture is taken, once in a frame's time and evenly") {
  for (const double fps : {75.0, 144.0, 1000.0}) {
    CAPTURE(fps);
    Pace pace(60);
    const auto taken = play(pace, {static_cast<int64_t>(1e9 / fps)});
    CHECK(pace.isChosen());
    CHECK(taken.size() >= 598);
    CHECK(taken.size() <= 602);
    CHECK(longestWait(taken) <= static_cast<int64_t>(1e9 / fps));
    for (size_t i = 61; i < taken.size(); ++i)
      CHECK(taken[i].at - taken[i - 1].at == kPeriod);
  }
}

TEST_CASE("a program that becomes slower sets the pace again") {
  Pace pace(60);
  play(pace, {7 * kMs});
  REQUIRE(pace.isChosen());
  int64_t at = 11 * kSecond;
  for (int i = 0; i < 60; ++i, at += kPeriod) {
    pace.drawn(at);
    pace.taken(std::max(at, pace.dueAt()));
  }
  CHECK_FALSE(pace.isChosen());
}

TEST_CASE("all pictures to come are moved, a little with each") {
  Pace pace(60);
  int64_t at = 0;
  const auto next = [&] {
    pace.taken(at);
    return std::exchange(at, pace.dueAt());
  };
  for (int i = 0; i < 10; ++i)
    next();
  const int64_t before = at;
  pace.shift(5 * kMs);
  for (int i = 0; i < 10; ++i) {
    const int64_t last = next();
    CHECK(at - last <= kPeriod + kPeriod / 8);
  }
  CHECK(at == before + 10 * kPeriod + 5 * kMs);
  pace.shift(-8 * kMs);
  for (int i = 0; i < 10; ++i)
    next();
  CHECK(at == before + 20 * kPeriod - 3 * kMs);
}

TEST_CASE("where nobody tells of drawings, pictures are taken at the frame rate") {
  Pace pace(60);
  int taken = 0;
  for (int64_t at = 0; at < kSecond; at = std::max(at + kMs, pace.dueAt()), ++taken)
    pace.taken(at);
  CHECK(taken >= 59);
  CHECK(taken <= 61);
}

TEST_CASE("the first player's screen is served, and another one's when that has fallen silent") {
  ScreenPhase phase;
  phase.report("anna", 3 * kMs, 0);
  phase.report("ben", 9 * kMs, kSecond);
  CHECK(phase.take() == 3 * kMs);
  CHECK(phase.take() == 0);
  phase.report("anna", 1 * kMs, 5 * kSecond);
  phase.report("ben", 9 * kMs, 14 * kSecond);
  CHECK(phase.take() == 1 * kMs);
  phase.report("ben", 9 * kMs, 15 * kSecond);
  CHECK(phase.take() == 9 * kMs);
}

TEST_CASE("a game gets the clock of the first player's screen, at most twice a second") {
  ScreenPhase phase;
  CHECK(phase.takesClockOf("anna", kSecond));
  CHECK_FALSE(phase.takesClockOf("anna", kSecond + 100 * kMs));
  CHECK_FALSE(phase.takesClockOf("ben", 2 * kSecond));
  CHECK(phase.takesClockOf("anna", 2 * kSecond));
}

TEST_CASE("who wants fewer pictures gets half of them, and all again later") {
  Pace pace(60);
  pace.setHalved(true);
  const auto halved = play(pace, {kPeriod});
  CHECK(std::abs(static_cast<int>(halved.size()) - 300) < 10);
  Pace other(60);
  other.setHalved(true);
  other.setHalved(false);
  CHECK(std::abs(static_cast<int>(play(other, {kPeriod}).size()) - 600) < 10);
}
