// SPDX-License-Identifier: Apache-2.0

#include <doctest/doctest.h>

#include "input/letterbox.h"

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
