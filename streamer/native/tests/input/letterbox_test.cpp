// SPDX-License-Identifier: Apache-2.0

#include <doctest/doctest.h>

#include "input/letterbox.h"

#include <cmath>

using namespace nestri;
using Place = Letterbox::Place;

TEST_CASE("on a 4:3 desktop in a 16:9 picture clicks land where the player points, not beside it") {
  Letterbox letterbox;
  CHECK(letterbox.onDesktop({100, 200}) == Place{100, 200});
  letterbox.setFrame(1280, 720);
  letterbox.setDesktop(1024, 768);
  CHECK(letterbox.onDesktop({32768, 200}) == Place{32768, 200});
  // The borders are an eighth of the picture each, and belong to the edges.
  CHECK(letterbox.onDesktop({8192, 0}) == Place{0, 0});
  CHECK(letterbox.onDesktop({8192 + 49151 / 4, 0}).x / 16 == 65535 / 4 / 16);
  CHECK(letterbox.onDesktop({57343, 65535}).x / 16 == 65535 / 16);
  CHECK(letterbox.onDesktop({65535, 65535}) == Place{65535, 65535});
  CHECK(letterbox.onDesktop({0, 7}) == Place{0, 7});
}

TEST_CASE("a wide desktop has its borders above and below, and one of the picture's shape has none") {
  Letterbox letterbox;
  letterbox.setFrame(800, 600);
  letterbox.setDesktop(1600, 600);
  CHECK(letterbox.onDesktop({5, 16000}) == Place{5, 0});
  CHECK(letterbox.onDesktop({5, 32768}).y / 4 == 32768 / 4);
  CHECK(letterbox.onDesktop({5, 60000}) == Place{5, 65535});
  letterbox.setDesktop(1024, 768);
  CHECK(letterbox.onDesktop({5, 16384}) == Place{5, 16384});
}

TEST_CASE("clicks on a scaled-up viewport land on its pixels of the desktop") {
  const auto framing = std::make_shared<Framing>();
  Letterbox letterbox(framing);
  letterbox.setFrame(1280, 720);
  letterbox.setDesktop(320, 240);
  framing->set({1280, 720}, Viewport{480, 240, {320, 240}, {1280, 720}});
  const auto pixelAt = [&](Place inFrame) {
    const Place place = letterbox.onDesktop(inFrame);
    return std::pair(std::lround(place.x * 1279.0 / 65535), std::lround(place.y * 719.0 / 65535));
  };
  CHECK(pixelAt({0, 0}) == std::pair(480L, 240L));
  CHECK(pixelAt({8192 + 49151 / 4, 65535 / 4}) == std::pair(560L, 300L));
  CHECK(pixelAt({65535, 65535}) == std::pair(799L, 479L));
}
