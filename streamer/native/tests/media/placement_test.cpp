// SPDX-License-Identifier: Apache-2.0

#include <doctest/doctest.h>

#include "encode/placement.h"

#include <array>

using namespace nestri;

namespace {

std::array<int32_t, 4> rectangleOf(const Placement& place) {
  return {place.x, place.y, place.size.widthPx, place.size.heightPx};
}

}  // namespace

TEST_CASE("a frame keeps its shape in the stream, and its corner lies on a chroma sample") {
  const SessionOptions room{.widthPx = 1280, .heightPx = 720};
  CHECK(rectangleOf(placementOf(room, {1280, 720}, {640, 360})) == std::array{0, 0, 640, 360});
  CHECK(rectangleOf(placementOf(room, {320, 240}, {1280, 720})) == std::array{160, 0, 960, 720});
  CHECK(rectangleOf(placementOf(room, {1280, 720}, {800, 600})) == std::array{0, 74, 800, 450});
  CHECK_FALSE(placementOf(room, {320, 240}, {1280, 720}).isSharp);
}

TEST_CASE("pixel art is stretched to its shape only in a stream of another size, and is sharp only if enlarged") {
  const SessionOptions doom{.widthPx = 640, .heightPx = 400, .isPixelArt = true, .shapeWidth = 4, .shapeHeight = 3};
  CHECK(rectangleOf(placementOf(doom, {640, 400}, {640, 400})) == std::array{0, 0, 640, 400});
  const Placement enlarged = placementOf(doom, {640, 400}, {1280, 720});
  CHECK(rectangleOf(enlarged) == std::array{160, 0, 960, 720});
  CHECK(enlarged.shown == FrameSize{533, 400});
  CHECK(enlarged.isSharp);
  CHECK_FALSE(placementOf(doom, {640, 400}, {320, 240}).isSharp);
}
