// SPDX-License-Identifier: Apache-2.0
// A real X server, the capture of its screen, and a game that Mesa draws under the name of a card.
#pragma once

#include "capture/producer.h"
#include "scene.h"
#include "tests/media/process.h"
#include "tests/media/support.h"
#include "x11/x11_requests.h"

#include <gst/video/video.h>

#include <filesystem>
#include <memory>
#include <mutex>
#include <thread>

namespace nestri::test {

/// A frame that the encoder would get.
struct Picture {
  FrameSize size;
  /// Y, Cb and Cr of each pixel.
  std::vector<std::array<uint8_t, 3>> samples;

  [[nodiscard]] const std::array<uint8_t, 3>& at(int x, int y) const { return samples[y * size.widthPx + x]; }
  [[nodiscard]] unsigned number(int y = 0) const {
    return numberIn(size.widthPx, [&](int x) { return at(x, y)[0]; });
  }
};

inline Picture pictureOf(const RawFrame& raw) {
  GstVideoInfo info;
  GstVideoFrame frame;
  if (gst_video_info_from_caps(&info, raw.caps.get()) == FALSE ||
      gst_video_frame_map(&frame, &info, raw.buffer.get(), GST_MAP_READ) == FALSE)
    return {};
  Picture picture{{info.width, info.height}};
  const auto sample = [&](int part, int x, int y) {
    return GST_VIDEO_FRAME_COMP_DATA(
        &frame, part)[y * GST_VIDEO_FRAME_COMP_STRIDE(&frame, part) + x * GST_VIDEO_FRAME_COMP_PSTRIDE(&frame, part)];
  };
  for (int y = 0; y < info.height; ++y) {
    for (int x = 0; x < info.width; ++x)
      picture.samples.push_back({sample(0, x, y), sample(1, x / 2, y / 2), sample(2, x / 2, y / 2)});
  }
  gst_video_frame_unmap(&frame);
  return picture;
}

/// BT.709 in limited range, from its definition.
inline bool hasColour(const Picture& picture, int x, int y, uint32_t rgb) {
  const auto level = [rgb](int shift) { return (rgb >> shift & 0xFF) / 255.0; };
  const double luma = 0.2126 * level(16) + 0.7152 * level(8) + 0.0722 * level(0);
  const std::array expected{16 + 219 * luma, 128 + 224 * (level(0) - luma) / 1.8556,
                            128 + 224 * (level(16) - luma) / 1.5748};
  return std::ranges::equal(picture.at(x, y), expected,
                            [](int is, double wanted) { return std::abs(is - wanted) < 4; });
}

/// Whether it is one whole frame of the game, upright and in its colours. Dialogs and the pointer stay in the middle.
inline bool showsScene(const Picture& picture) {
  const auto [widthPx, heightPx] = picture.size;
  const auto quarters = sceneOf(picture.number(), widthPx, heightPx);
  const auto [right, top, bottom] = std::tuple(widthPx - 1, kBarRowsPx + 2, heightPx - kBarRowsPx - 4);
  return picture.number() == picture.number(heightPx - 1) && hasColour(picture, 0, top, quarters[0].rgb) &&
         hasColour(picture, right, top, quarters[1].rgb) && hasColour(picture, 0, bottom, quarters[2].rgb) &&
         hasColour(picture, right, bottom, quarters[3].rgb);
}

class DirectRoom {
 public:
  /// Odd sizes, because the planes of a direct frame are padded.
  static constexpr FrameSize kScreen{163, 91};

  explicit DirectRoom(const std::string& format = "I420") {
    REQUIRE(mkdtemp(folder.data()) != nullptr);
    display_ = std::make_unique<Display>(sizeText(), std::vector<std::string>{"-fbdir", folder});
    x11 = xcb_connect(display_->name().c_str(), nullptr);
    root = screenOf(x11, 0)->root;
    options_.source = {.kind = SourceOptions::Kind::x11, .display = display_->name(), .directSocket = socket()};
    options_.framerateFps = kFps;
    options_.encoder.format = format;
    startCapture();
    thread_ = std::thread([this] {
      while (const auto frame = slot_.take(taker_)) {
        Picture picture = pictureOf(*frame);
        const std::scoped_lock lock(mutex_);
        pictures_.push_back(std::move(picture));
      }
    });
  }

  ~DirectRoom() {
    game.reset();
    producer_->stop();
    slot_.interrupt(taker_);
    thread_.join();
    xcb_disconnect(x11);
    display_.reset();
    std::filesystem::remove_all(folder);
  }

  [[nodiscard]] std::string socket() const { return folder + "/d"; }

  void startCapture() {
    if (producer_)
      producer_->stop();
    producer_ = makeProducer({options_, timeline_, slot_, phase_, framing, counters, events_});
    REQUIRE(producer_->start());
  }

  void startGame(const std::string& renderer = "Test card") {
    const char* const program = std::getenv("NESTRI_DIRECT_GAME");
    const char* const library = std::getenv("NESTRI_DRAWING_LIBRARY");
    REQUIRE_MESSAGE((program != nullptr && library != nullptr), "meson test names the game and the library");
    game.reset();
    game = std::make_unique<Process>(std::vector<std::string>{
        "env", "DISPLAY=" + display_->name(), std::string("LD_PRELOAD=") + library, "NESTRI_DIRECT_OPENGL=" + socket(),
        "NESTRI_VSYNC_HZ=" + std::to_string(kFps), "force_gl_renderer=" + renderer, "LP_NUM_THREADS=1", program,
        std::to_string(kScreen.widthPx), std::to_string(kScreen.heightPx)});
    readWindow();
  }

  void readWindow() { window = static_cast<xcb_window_t>(std::stoul(game->line())); }

  void sync() const { const MallocPtr<void> reply{xcb_get_input_focus_reply(x11, xcb_get_input_focus(x11), nullptr)}; }

  /// Of the frame that the X server has.
  [[nodiscard]] unsigned numberOnScreen() const {
    const auto asked = xcb_get_image(x11, XCB_IMAGE_FORMAT_Z_PIXMAP, root, 0, 0, kScreen.widthPx, 1, ~0U);
    const MallocPtr<xcb_get_image_reply_t> image{xcb_get_image_reply(x11, asked, nullptr)};
    return numberIn(kScreen.widthPx, [&](ptrdiff_t x) { return xcb_get_image_data(image.get())[4 * x]; });
  }

  /// Waits for so many direct frames in a row.
  bool goesDirect(uint64_t frames = 5) {
    uint64_t first = counters.framesDirect;
    return eventually([&] {
      if (!counters.isDirect)
        first = counters.framesDirect;
      return counters.framesDirect >= first + frames;
    });
  }

  /// Waits for a later picture that satisfies `holds`.
  template <typename Holds>
  bool shows(Holds holds) {
    const size_t known = pictureCount();
    return eventually([&] {
      const std::scoped_lock lock(mutex_);
      return pictures_.size() > known && holds(pictures_.back());
    });
  }

  /// Those since the last call.
  std::vector<Picture> takePictures() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(pictures_, {});
  }

  static constexpr int kFps = 30;
  std::string folder = "/tmp/nestri-direct-XXXXXX";
  Counters counters;
  Framing framing;
  EventLog log;
  xcb_connection_t* x11 = nullptr;
  xcb_window_t root = 0;
  xcb_window_t window = 0;
  std::unique_ptr<Process> game;

 private:
  static std::string sizeText() { return std::to_string(kScreen.widthPx) + "x" + std::to_string(kScreen.heightPx); }

  size_t pictureCount() {
    const std::scoped_lock lock(mutex_);
    return pictures_.size();
  }

  std::unique_ptr<Display> display_;
  SessionOptions options_;
  Timeline timeline_;
  FrameSlot slot_{kFps};
  FrameSlot::Taker taker_;
  ScreenPhase phase_;
  EventSink events_ = log.sink();
  std::unique_ptr<Producer> producer_;
  std::mutex mutex_;
  std::vector<Picture> pictures_;
  std::thread thread_;
};

}  // namespace nestri::test
