// SPDX-License-Identifier: Apache-2.0
// The colours that the window of `nestri view` shows without a GPU.
#include "native/base/gst_ptr.h"
#include "window/pixel_writer.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstdlib>

namespace nestri::view {
namespace {

using Colour = std::array<uint8_t, 3>;

constexpr Colour kOrange{220, 120, 40};
/// The same as Y, Cb and Cr, by the formulas of each standard. The last is BT.601 in full range.
constexpr std::pair<const char*, Colour> kCoded[] = {
    {"bt709", {132, 83, 175}}, {"bt601", {137, 78, 178}}, {"1:4:0:0", {141, 71, 185}}};

/// In one colour. Its lines are longer in memory than they are wide.
struct SolidImage {
  SolidImage(GstVideoFormat format, const char* colorimetry, Colour colour) {
    gst_video_info_set_format(&frame.info, format, 70, 40);
    REQUIRE(gst_video_colorimetry_from_string(&frame.info.colorimetry, colorimetry));
    bytes.resize(frame.info.size);
    for (guint i = 0; i < GST_VIDEO_FRAME_N_PLANES(&frame); ++i)
      frame.data[i] = bytes.data() + frame.info.offset[i];
    for (int part = 0; part < 3; ++part) {
      for (int y = 0; y < GST_VIDEO_FRAME_COMP_HEIGHT(&frame, part); ++y) {
        uint8_t* line = GST_VIDEO_FRAME_COMP_DATA(&frame, part) + y * GST_VIDEO_FRAME_COMP_STRIDE(&frame, part);
        for (int x = 0; x < GST_VIDEO_FRAME_COMP_WIDTH(&frame, part); ++x)
          line[x * GST_VIDEO_FRAME_COMP_PSTRIDE(&frame, part)] = colour[part];
      }
    }
  }

  GstVideoFrame frame{};
  std::vector<uint8_t> bytes;
};

/// The largest distance of any pixel from orange within `rect` from `firstLine` on, and from black around it.
int worstOf(const SolidImage& image, Uint32 screenFormat, SDL_Rect rect, int firstLine = 0) {
  const CPtr<SDL_Surface, &SDL_FreeSurface> screen(SDL_CreateRGBSurfaceWithFormat(0, 128, 72, 32, screenFormat));
  REQUIRE(PixelWriter().write(image.frame, *screen, rect));
  int worst = 0;
  for (int i = 0; i < screen->w * screen->h; ++i) {
    const SDL_Point point{i % screen->w, i / screen->w};
    const Colour wanted = SDL_PointInRect(&point, &rect) && point.y >= firstLine ? kOrange : Colour{};
    Colour seen;
    SDL_GetRGB(static_cast<const Uint32*>(screen->pixels)[i], screen->format, &seen[0], &seen[1], &seen[2]);
    for (size_t part = 0; part < seen.size(); ++part)
      worst = std::max(worst, std::abs(seen[part] - wanted[part]));
  }
  return worst;
}

TEST_CASE("each line of a picture has its own colour, whichever thread converts it") {
  for (const GstVideoFormat format : {GST_VIDEO_FORMAT_I420, GST_VIDEO_FORMAT_NV12}) {
    const SolidImage image(format, "bt601", {16, 128, 128});
    const SolidImage orange(format, "bt601", kCoded[1].second);
    // The last quarter of each plane.
    for (guint plane = 0; plane < GST_VIDEO_FRAME_N_PLANES(&image.frame); ++plane) {
      const int size = image.frame.info.stride[plane] * (plane == 0 ? 40 : 20);
      std::copy_n(static_cast<const uint8_t*>(orange.frame.data[plane]), size / 4,
                  static_cast<uint8_t*>(image.frame.data[plane]) + size * 3 / 4);
    }
    CHECK(worstOf(image, SDL_PIXELFORMAT_XRGB8888, {0, 0, 70, 40}, 30) <= 5);
  }
}

TEST_CASE("a picture keeps its colour in each format and size, and stays in its place") {
  for (const GstVideoFormat format : {GST_VIDEO_FORMAT_I420, GST_VIDEO_FORMAT_NV12}) {
    for (const auto& [colorimetry, colour] : kCoded) {
      const SolidImage image(format, colorimetry, colour);
      for (const SDL_Rect rect : {SDL_Rect{3, 5, 70, 40}, SDL_Rect{1, 0, 126, 72}, SDL_Rect{94, 52, 34, 20}}) {
        // libyuv rounds the factor for blue in BT.709 from 2.11 to 2. A wrong standard is off by 8 or more.
        CHECK(worstOf(image, SDL_PIXELFORMAT_XRGB8888, rect) <= 5);
        CHECK(worstOf(image, SDL_PIXELFORMAT_XBGR8888, rect) <= 5);
      }
    }
  }
}

}  // namespace
}  // namespace nestri::view
