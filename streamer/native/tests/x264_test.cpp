// SPDX-License-Identifier: Apache-2.0
// What the real x264 spends under our rate control, and what is left of the picture.
#include "capture/colour_rows.h"
#include "tools/x11-clock-scene.h"
#include "x264/frame_encoder.h"

#include <doctest/doctest.h>

#include <numeric>

namespace nestri {
namespace {

constexpr Grid kGrid{640, 360};
constexpr int kLumaBytes = kGrid.widthPx * kGrid.heightPx;
constexpr int kFps = 60;

struct Film {
  explicit Film(int finest = 12, int constant = 0, int threads = 1)
      : encoder(FrameEncoder::open({kGrid, kFps, 1, {}, "ultrafast", threads, finest, constant})) {
    REQUIRE(encoder);
  }

  static Planes planesOf(std::vector<uint8_t>& bytes) {
    return {{{bytes.data(), kGrid.widthPx, 1},
             {bytes.data() + kLumaBytes, kGrid.widthPx / 2, 1},
             {bytes.data() + kLumaBytes * 5 / 4, kGrid.widthPx / 2, 1}}};
  }

  /// The next picture is the game's at that time.
  void draw(double seconds) {
    constexpr int stride = kGrid.widthPx * 4;
    std::vector<uint8_t> pixels(stride * kGrid.heightPx);
    scene.draw(pixels.data(), stride, seconds);
    const auto [luma, cb, cr] = planesOf(i420);
    for (int y = 0; y < kGrid.heightPx; y += 2) {
      fastestConversion()({&pixels[y * stride], &pixels[(y + 1) * stride], kGrid.widthPx, &luma(0, y), &luma(0, y + 1),
                           &cb(0, y / 2), &cr(0, y / 2)});
    }
  }

  /// In frames' times on the line.
  double encode(bool isKeyFrame = false) {
    const Planes old = before.empty() ? Planes{} : planesOf(before);
    size_t bytes = 0;
    parts.clear();
    REQUIRE(encoder->encode({planesOf(i420), isKeyFrame || before.empty() ? nullptr : &old, bitrateKbps},
                            [&](std::span<const uint8_t> part, bool isLast) {
                              bytes += part.size();
                              parts += isLast ? "last" : "part ";
                            }));
    before = i420;
    return 8.0 * static_cast<double>(bytes) * kFps / (1000 * bitrateKbps);
  }

  std::vector<double> play(double fromSeconds, int frames, double speed = 1) {
    std::vector<double> sizes;
    for (int frame = 0; frame < frames; ++frame) {
      draw(fromSeconds + speed * frame / kFps);
      sizes.push_back(encode());
    }
    return sizes;
  }

  /// Of the brightness, in dB.
  double likeness(Grid::Box box = {0, 0, kGrid.widthPx, kGrid.heightPx}) {
    double squares = 0;
    for (int y = box.y; y < box.y + box.heightPx; ++y) {
      for (int x = box.x; x < box.x + box.widthPx; ++x)
        squares += std::pow(i420[y * kGrid.widthPx + x] - encoder->decoded()[0](x, y), 2);
    }
    return 10 * std::log10(255.0 * 255 * box.widthPx * box.heightPx / (squares + 1));
  }

  const tools::Scene scene{kGrid.widthPx, kGrid.heightPx};
  std::unique_ptr<FrameEncoder> encoder;
  std::vector<uint8_t> i420 = std::vector<uint8_t>(kLumaBytes * 3 / 2);
  std::vector<uint8_t> before;
  int bitrateKbps = 2000;
  std::string parts;
};

double meanOf(const std::vector<double>& sizes) {
  return std::reduce(sizes.begin(), sizes.end()) / static_cast<double>(sizes.size());
}

/// The squared error of a ramp after a few coarse frames, which leave steps at the edges of blocks.
double rampError(Grid grid, double intervalMs) {
  const auto encoder = FrameEncoder::open({grid, kFps, 1, {}, "ultrafast", 1, 12, 40});
  const int pixels = grid.widthPx * grid.heightPx;
  std::vector<uint8_t> luma(pixels);
  std::vector<uint8_t> grey(pixels / 4, 128);
  const Plane colour{grey.data(), grid.widthPx / 2, 1};
  for (int i = 0; i < pixels; ++i)
    luma[i] = static_cast<uint8_t>((i % grid.widthPx + i / grid.widthPx) / 6);
  const Planes ramp{{{luma.data(), grid.widthPx, 1}, colour, colour}};
  for (int frame = 0; frame < 12; ++frame)
    REQUIRE(encoder->encode({ramp, nullptr, 2000, intervalMs}, [](std::span<const uint8_t>, bool) {}));
  double squares = 0;
  for (int i = 0; i < pixels; ++i)
    squares += std::pow(luma[i] - encoder->decoded()[0](i % grid.widthPx, i / grid.widthPx), 2);
  return squares;
}

TEST_CASE("x264: only large frames of a slow game are deblocked") {
  CHECK(rampError({960, 540}, 33) < 0.95 * rampError({960, 540}, 17));
  CHECK(rampError({640, 400}, 33) == rampError({640, 400}, 17));
}

TEST_CASE("x264: a game gets three quarters of the bitrate, and no cut, rush or key frame fills the line for long") {
  Film film;
  const auto calm = film.play(0, 60);
  CHECK(meanOf(calm) == doctest::Approx(0.75).epsilon(0.08));
  CHECK(std::ranges::max(calm) < 2);
  CHECK(film.likeness() > 28);
  CHECK(std::ranges::max(film.play(100, 10)) < 2);
  CHECK(std::ranges::max(film.play(101, 10, 10)) < 2);
  CHECK(film.encode(true) == doctest::Approx(1.2).epsilon(0.2));

  // A black screen is encoded with the finest quantizer, with which a game would take a hundred frames' times.
  std::ranges::fill(film.i420, 16);
  for (int frame = 0; frame < 10; ++frame)
    film.encode();
  REQUIRE(film.encoder->quantizer() == 12);
  CHECK(std::ranges::max(film.play(200, 10)) < 2);
}

TEST_CASE("x264: a lower bitrate holds from the next frame") {
  Film film;
  film.bitrateKbps = 4000;
  film.play(0, 30);
  film.bitrateKbps = 1000;
  const auto sizes = film.play(0.5, 30);
  CHECK(sizes.front() < 1.5);
  CHECK(meanOf(sizes) < 1);
}

TEST_CASE("x264: a small part that is hard to encode keeps to the bitrate") {
  Film film;
  film.bitrateKbps = 500;
  std::vector<double> sizes;
  uint32_t noise = 1;
  for (int frame = 0; frame < 30; ++frame) {
    for (int pixel = 0; pixel < 48 * 48; ++pixel)
      film.i420[(100 + pixel / 48) * kGrid.widthPx + 200 + pixel % 48] = (noise = noise * 1'664'525 + 1) >> 24;
    sizes.push_back(film.encode());
  }
  sizes.erase(sizes.begin());
  CHECK(meanOf(sizes) < 1);
  CHECK(std::ranges::max(sizes) < 2);
}

TEST_CASE("x264: a picture at rest gets sharp within a second, evenly, and then costs nothing") {
  for (const int threads : {1, 3}) {
    CAPTURE(threads);
    Film film(12, 0, threads);
    film.play(0, 20);
    std::vector<double> sizes;
    for (int frame = 0; frame < kFps; ++frame)
      sizes.push_back(film.encode());
    CHECK(std::ranges::max(sizes) < 1.2);
    CHECK(film.likeness() > 44);
    CHECK(sizes.back() < 0.02);
    CHECK(film.play(20.0 / kFps, 1).front() < 2);
  }
}

TEST_CASE("x264: what changes while the rest gets sharp is in the very next frame") {
  Film film;
  film.play(0, 20);
  for (int frame = 0; frame < 40; ++frame) {
    // The last row of macroblocks has half of their height.
    const Grid::Box box{frame * 16, frame % 2 == 0 ? 352 : 0, 16, 8};
    for (int y = 0; y < box.heightPx; ++y)
      std::fill_n(&film.i420[(box.y + y) * kGrid.widthPx + box.x], box.widthPx, 235);
    film.encode();
    CHECK(film.likeness(box) > 25);
  }
}

TEST_CASE("x264: a finest quantizer saves bits, and a constant one ignores the bitrate") {
  Film capped(30);
  capped.bitrateKbps = 20'000;
  CHECK(meanOf(capped.play(0, 10)) < 0.3);
  CHECK(capped.encoder->quantizer() == 30);
  for (const int constant : {5, 26, 51}) {
    Film film(12, constant);
    film.bitrateKbps = 100;
    film.play(0, 3);
    CHECK((film.likeness() > 48) == (constant == 5));
    CHECK((film.likeness() < 28) == (constant == 51));
  }
}

TEST_CASE("x264: one thread hands on each slice, several the whole frame") {
  Film one;
  one.play(0, 2);
  CHECK(one.parts == "part part part last");
  Film two(12, 0, 2);
  two.play(0, 2);
  CHECK(two.parts == "last");
}

}  // namespace
}  // namespace nestri
