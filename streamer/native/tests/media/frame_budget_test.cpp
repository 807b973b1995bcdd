// SPDX-License-Identifier: Apache-2.0
#include "capture/frame_budget.h"

#include <doctest/doctest.h>

using namespace nestri;

namespace {

struct Game {
  FrameBudget budget;
  int64_t now = 0;

  /// Returns the budget of the last frame.
  double draw(int frames, double fps) {
    double periods = 0;
    for (int i = 0; i < frames; ++i)
      periods = budget.next(now += static_cast<int64_t>(1e9 / fps));
    return periods;
  }
};

double settled(int roomFps, double gameFps) {
  return Game{FrameBudget(roomFps)}.draw(40, gameFps);
}

}  // namespace

TEST_CASE("a slower game gets the whole bitrate, up to the frames of 30 a second") {
  CHECK(settled(60, 59) == 1);
  CHECK(settled(60, 50) == doctest::Approx(1.2));
  CHECK(settled(60, 30) == doctest::Approx(2));
  CHECK(settled(120, 35) == doctest::Approx(120.0 / 35));
  CHECK(settled(60, 5) == 2);
  CHECK(settled(30, 15) == 1);
}

TEST_CASE("the budget falls within three frames when a game speeds up") {
  for (int frames = 40; frames < 56; ++frames) {
    Game game{FrameBudget(60)};
    game.draw(frames, 30);
    CHECK(game.draw(3, 60) == 1);
  }
}

TEST_CASE("a hiccup does not raise the budget") {
  Game game{FrameBudget(60)};
  game.draw(40, 60);
  game.draw(1, 0.5);
  for (int i = 0; i < 40; ++i)
    CHECK(game.draw(1, 60) == 1);
}

TEST_CASE("a game of 35 frames that waits for a screen of 60 keeps its budget") {
  Game game{FrameBudget(60)};
  for (int i = 0; i < 200; ++i) {
    const int refreshes = (i + 1) * 60 / 35 - i * 60 / 35;
    const double periods = game.draw(1, 60.0 / refreshes);
    if (i > 40)
      CHECK(periods == doctest::Approx(60.0 / 35).epsilon(0.03));
  }
}
