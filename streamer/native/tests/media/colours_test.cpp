// SPDX-License-Identifier: Apache-2.0
// Conversion of screen pixels to I420.

#include <doctest/doctest.h>

#include <array>
#include <atomic>
#include <random>
#include <vector>

#include "capture/colour_rows.h"
#include "capture/screen_converter.h"

using namespace nestri;

namespace {

/// Rows of video with a byte behind each that must not be touched.
struct Converted {
  std::vector<uint8_t> upperLuma, lowerLuma, cb, cr;

  Converted(ConvertRows convert, const std::vector<uint8_t>& upper, const std::vector<uint8_t>& lower)
      : upperLuma(upper.size() / 4 + 1, 7), lowerLuma(upperLuma), cb((upper.size() / 4 + 1) / 2 + 1, 7), cr(cb) {
    convert({.upper = upper.data(),
             .lower = lower.data(),
             .widthPx = static_cast<int>(upper.size() / 4),
             .upperLuma = upperLuma.data(),
             .lowerLuma = lowerLuma.data(),
             .cb = cb.data(),
             .cr = cr.data()});
  }
  bool operator==(const Converted&) const = default;
};

/// A screen as video, open for reading.
struct Video {
  BufferPtr converted;
  GstVideoFrame frame{};

  Video(ScreenConverter& converter, const ScreenPixels& screen, std::optional<ScreenOverlay> overlay = std::nullopt)
      : converted(converter.convert(screen, overlay)) {
    GstVideoInfo info;
    REQUIRE(converted);
    REQUIRE(gst_video_info_from_caps(&info, converter.caps()));
    REQUIRE(gst_video_frame_map(&frame, &info, converted.get(), GST_MAP_READ));
  }
  ~Video() { gst_video_frame_unmap(&frame); }

  [[nodiscard]] int at(int plane, int x, int y) const {
    return static_cast<const uint8_t*>(
        GST_VIDEO_FRAME_PLANE_DATA(&frame, plane))[y * GST_VIDEO_FRAME_PLANE_STRIDE(&frame, plane) + x];
  }
};

}  // namespace

TEST_CASE("the processor's vector instructions give the same bytes as the plain way, at any width") {
  std::mt19937 random(1);
  for (size_t widthPx = 1; widthPx <= 130; ++widthPx) {
    std::vector<uint8_t> upper(widthPx * 4);
    std::vector<uint8_t> lower(widthPx * 4);
    for (auto* row : {&upper, &lower}) {
      for (uint8_t& byte : *row)
        byte = static_cast<uint8_t>(random());
    }
    const Converted plainly(&convertRowsPlainly, upper, lower);
    CHECK(plainly == Converted(fastestConversion(), upper, lower));
    CHECK(plainly.upperLuma.back() == 7);
    CHECK(plainly.cr.back() == 7);
  }
}

TEST_CASE("a screen's colours become those of BT.709 in video range") {
  struct Sample {
    std::array<uint8_t, 3> bgr;
    std::array<int, 3> video;
  };
  // As ITU-R BT.709 defines them for 8 bits.
  constexpr std::array<Sample, 6> kSamples{{{{0, 0, 0}, {16, 128, 128}},
                                            {{255, 255, 255}, {235, 128, 128}},
                                            {{128, 128, 128}, {126, 128, 128}},
                                            {{0, 0, 255}, {63, 102, 240}},
                                            {{0, 255, 0}, {173, 42, 26}},
                                            {{255, 0, 0}, {32, 240, 118}}}};
  // An odd size: the last row and column have no neighbour.
  constexpr int kWidthPx = 35;
  constexpr int kHeightPx = 3;
  ScreenConverter converter(60);
  for (const auto& [bgr, video] : kSamples) {
    std::vector<uint8_t> pixels;
    for (int i = 0; i < kWidthPx * kHeightPx; ++i)
      pixels.insert(pixels.end(), {bgr[0], bgr[1], bgr[2], 0xAA});
    const Video converted(converter, {GST_VIDEO_FORMAT_BGRx, pixels.data(), kWidthPx * 4, kWidthPx, kHeightPx});
    const GstVideoInfo& info = converted.frame.info;
    CHECK(GST_VIDEO_INFO_FORMAT(&info) == GST_VIDEO_FORMAT_I420);
    CHECK(info.colorimetry.matrix == GST_VIDEO_COLOR_MATRIX_BT709);
    CHECK(std::abs(converted.at(0, kWidthPx - 1, kHeightPx - 1) - video[0]) <= 1);
    CHECK(std::abs(converted.at(1, kWidthPx / 2, kHeightPx / 2) - video[1]) <= 1);
    CHECK(std::abs(converted.at(2, kWidthPx / 2, kHeightPx / 2) - video[2]) <= 1);
  }
}

TEST_CASE("each format of an encoder has the samples of I420") {
  constexpr int kWidthPx = 67;
  constexpr int kHeightPx = 35;
  std::vector<uint8_t> pixels(size_t{4} * kWidthPx * kHeightPx);
  std::ranges::generate(pixels, std::mt19937(2));
  const ScreenPixels screen{GST_VIDEO_FORMAT_BGRx, pixels.data(), kWidthPx * 4, kWidthPx, kHeightPx};
  // GStreamer reads a row as A, Y, U, V, with 8 or 16 bits.
  const auto samplesOf = [&](const char* format) {
    ScreenConverter converter(60, format);
    Video video(converter, screen);
    const GstVideoFormatInfo* info = video.frame.info.finfo;
    REQUIRE(std::string(info->name) == format);
    const size_t step = info->bits > 8 ? 2 : 1;
    std::vector<uint8_t> samples, row(4 * step * (kWidthPx + 1));
    for (int y = 0; y < kHeightPx; ++y) {
      info->unpack_func(info, GST_VIDEO_PACK_FLAG_NONE, row.data(), video.frame.data, video.frame.info.stride, 0, y,
                        kWidthPx);
      for (size_t i = 0; i < size_t{4} * kWidthPx; ++i)
        samples.push_back(row[i * step + step - 1]);
    }
    return samples;
  };
  for (const char* format : {"NV12", "I420_10LE", "P010_10LE"})
    CHECK_MESSAGE(samplesOf(format) == samplesOf("I420"), format);
}

TEST_CASE("screens with other pixels have the same colours") {
  const std::array<uint8_t, 8> red16{0x00, 0xF8, 0x00, 0xF8, 0x00, 0xF8, 0x00, 0xF8};
  const std::array<uint8_t, 16> redFirst{255, 0, 0, 0, 255, 0, 0, 0, 255, 0, 0, 0, 255, 0, 0, 0};
  ScreenConverter converter(60);
  for (const ScreenPixels& screen : {ScreenPixels{GST_VIDEO_FORMAT_RGB16, red16.data(), 4, 2, 2},
                                     ScreenPixels{GST_VIDEO_FORMAT_RGBx, redFirst.data(), 8, 2, 2}}) {
    const Video converted(converter, screen);
    CHECK(converted.at(0, 1, 1) == 63);
    CHECK(converted.at(2, 0, 0) == 240);
  }
}

TEST_CASE("a pointer covers what is under it as far as it is opaque, and may stand over the edge") {
  const std::vector<uint8_t> black(size_t{16} * 16 * 4);
  // White: opaque, half of it, nothing.
  const std::array<uint32_t, 4> pointer{0xFFFFFFFF, 0x80808080, 0, 0xFFFFFFFF};
  ScreenConverter converter(60);
  const ScreenPixels screen{GST_VIDEO_FORMAT_BGRx, black.data(), 64, 16, 16};
  const Video inside(converter, screen, ScreenOverlay{3, 5, 4, 1, pointer.data()});
  CHECK(inside.at(0, 2, 5) == 16);
  CHECK(inside.at(0, 3, 5) == 235);
  CHECK(inside.at(0, 4, 5) == 126);
  CHECK(inside.at(0, 5, 5) == 16);
  CHECK(inside.at(0, 3, 6) == 16);
  const Video atEdge(converter, screen, ScreenOverlay{-3, 15, 4, 1, pointer.data()});
  CHECK(atEdge.at(0, 0, 15) == 235);
  CHECK(atEdge.at(0, 1, 15) == 16);
  const Video outside(converter, screen, ScreenOverlay{14, -1, 4, 1, pointer.data()});
  CHECK(outside.at(0, 15, 0) == 16);
}

TEST_CASE("two threads do each row once, in bands that begin at even rows, and none after the call") {
  TwoThreads threads;
  for (int rows = 0; rows < 400; ++rows) {
    std::vector<int> done(static_cast<size_t>(rows));
    std::atomic<int> odd{0};
    threads.share(rows, [&](int first, int count, int /*thread*/) {
      odd += first % 2;
      std::this_thread::yield();
      for (int row = first; row < first + count; ++row)
        ++done[static_cast<size_t>(row)];
    });
    CHECK(odd == 0);
    CHECK(done == std::vector<int>(static_cast<size_t>(rows), 1));
  }
}
