// SPDX-License-Identifier: Apache-2.0
// What pages are told about the pointer, when it stays in the frames, and the limits for a game's images.

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

#include "x11/pointer_sender.h"

using namespace nestri;

namespace {

constexpr uint32_t kWhite = 0xFFFFFFFF;
constexpr int64_t kSecondNs = 1'000'000'000;
constexpr Viewport kArea{
    .x = 100, .y = 50, .size = {.widthPx = 640, .heightPx = 480}, .desktop = {.widthPx = 1280, .heightPx = 720}};

struct Rig {
  Framing framing;
  std::vector<PointerEvent> sent;
  EventSink events = [this](Event event) { sent.push_back(std::get<PointerEvent>(std::move(event))); };
  PointerSender sender{framing, events};
  int64_t nowNs = kSecondNs;

  Rig() { framing.sendPointer(true); }

  /// A square of one colour whose hot spot is its first pixel.
  void show(int sidePx, uint32_t argb, int x = 200, int64_t afterNs = PointerSender::kIntervalNs) {
    const std::vector<uint32_t> pixels(static_cast<size_t>(sidePx) * sidePx, argb);
    nowNs += afterNs;
    sender.update({.overlay = {.x = x, .y = 60, .widthPx = sidePx, .heightPx = sidePx, .pixels = pixels.data()}}, kArea,
                  nowNs);
  }

  [[nodiscard]] PointerEvent::Image lastImage() const { return sent.back().image.value_or(PointerEvent::Image{}); }
  [[nodiscard]] int lastX() const { return sent.back().position.value_or(PointerEvent::Position{.x = -1}).x; }
};

}  // namespace

TEST_CASE("a pointer is sent without its transparent margin, in plain colours, at its place in the captured area") {
  Rig rig;
  std::vector<uint32_t> pixels(16);
  pixels[6] = 0x80800000;
  pixels[10] = 0xFF0000FF;
  rig.sender.update(
      {.overlay = {.x = 199, .y = 59, .widthPx = 4, .heightPx = 4, .pixels = pixels.data()}, .hotX = 1, .hotY = 1},
      kArea, rig.nowNs);
  REQUIRE(rig.sent.size() == 1);
  CHECK(rig.sender.arePagesDrawing());
  CHECK((rig.sent[0].position == PointerEvent::Position{.x = 100, .y = 10, .widthPx = 640, .heightPx = 480}));
  const std::vector<uint8_t> rgba{0, 0, 0, 0, 255, 0, 0, 128, 0, 0, 0, 0, 0, 0, 255, 255};
  CHECK((rig.lastImage() == PointerEvent::Image{.widthPx = 2, .heightPx = 2, .hotX = 0, .hotY = 0, .rgba = rgba}));
}

TEST_CASE("a hot spot outside the image widens the image") {
  Rig rig;
  const std::vector<uint32_t> pixels(4, kWhite);
  rig.sender.update(
      {.overlay = {.x = 200, .y = 60, .widthPx = 2, .heightPx = 2, .pixels = pixels.data()}, .hotX = 2, .hotY = 2},
      kArea, rig.nowNs);
  CHECK(rig.lastImage().widthPx == 3);
  CHECK(rig.lastImage().rgba.back() == 0);
}

TEST_CASE("a pointer's image is sent once for each request, and a still pointer not at all") {
  Rig rig;
  rig.show(8, kWhite);
  rig.show(8, kWhite);
  rig.show(8, kWhite, 210);
  REQUIRE(rig.sent.size() == 2);
  CHECK(!rig.sent[1].image);
  rig.framing.sendPointer(false);
  rig.framing.sendPointer(true);
  CHECK(rig.sender.isBehind());
  rig.show(8, kWhite, 210);
  CHECK(rig.lastImage().widthPx == 8);
  CHECK(!rig.sender.isBehind());
}

TEST_CASE("the pointer returns to the frames at once when the request ends") {
  Rig rig;
  rig.show(8, kWhite);
  rig.framing.sendPointer(false);
  rig.show(8, kWhite, 210, 1);
  CHECK(!rig.sender.arePagesDrawing());
  CHECK(!rig.sender.isBehind());
  CHECK(rig.sent.size() == 1);
}

TEST_CASE("pages draw no pointer that is hidden, too large or outside the captured area") {
  Rig rig;
  rig.show(PointerSender::kMaxImagePx, kWhite);
  REQUIRE(rig.sender.arePagesDrawing());
  SUBCASE("transparent") {
    rig.show(8, 0);
  }
  SUBCASE("without pixels") {
    rig.show(0, kWhite);
  }
  SUBCASE("too large") {
    rig.show(PointerSender::kMaxImagePx + 1, kWhite);
  }
  SUBCASE("outside") {
    rig.show(8, kWhite, 99);
  }
  CHECK(!rig.sender.arePagesDrawing());
  REQUIRE(rig.sent.size() == 2);
  CHECK(!rig.sent[1].position);
  CHECK(!rig.sent[1].image);
}

TEST_CASE("a game that changes its pointer every millisecond is limited, and the last state still arrives") {
  Rig rig;
  constexpr int kSeconds = 10;
  for (uint32_t i = 0; i < kSeconds * 1'000; ++i)
    rig.show(32, 0xFF000000 | i, 200 + static_cast<int>(i % 300), kSecondNs / 1'000);
  int64_t bytes = 0;
  for (const PointerEvent& event : rig.sent)
    bytes += event.image ? static_cast<int64_t>(event.image->rgba.size()) : 0;
  CHECK(rig.sent.size() <= kSeconds * kSecondNs / PointerSender::kIntervalNs);
  CHECK(bytes <= (kSeconds + PointerSender::kImageBurstSeconds) * PointerSender::kImageBytesPerSecond);
  for (int i = 0; i < 100 && rig.sender.isBehind(); ++i)
    rig.show(32, kWhite, 700);
  CHECK(rig.lastImage().rgba.front() == 255);
  CHECK(rig.lastX() == 600);
}
