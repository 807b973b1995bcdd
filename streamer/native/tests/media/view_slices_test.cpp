// SPDX-License-Identifier: Apache-2.0
// Slices from nestrix264enc, decoded by the decoder of `nestri view` (FFmpeg).
#include "../../../../view/native/playback/decoder.h"
#include "support.h"

#include <doctest/doctest.h>
#include <gst/video/video.h>

namespace nestri::view {
namespace {

struct Sliced {
  std::vector<uint8_t> bytes;
  /// Where each part but the last one ends.
  std::vector<size_t> ends;
  bool isKeyFrame = false;
};

/// Six frames, of which the first and the fourth are key frames.
std::vector<Sliced> framesOf(const std::string& caps, const std::string& settings = "") {
  Pipeline pipeline;
  const std::string text = "videotestsrc horizontal-speed=5 num-buffers=6 ! video/x-raw," + caps +
                           " ! nestrix264enc key-int-max=3 " + settings + kOutlet;
  REQUIRE(pipeline.parse(text, [](const std::string& error) { FAIL_CHECK(error); }));
  REQUIRE(pipeline.play());
  const ObjectPtr<GstElement> sink = elementOf(pipeline.get(), "out");
  std::vector<Sliced> frames;
  Sliced frame;
  while (const SamplePtr sample{gst_app_sink_try_pull_sample(GST_APP_SINK(sink.get()), 30 * GST_SECOND)}) {
    GstBuffer* part = gst_sample_get_buffer(sample.get());
    frame.isKeyFrame |= isKeyFrame(part);
    withBytes(part, [&](Bytes bytes) { frame.bytes.insert(frame.bytes.end(), bytes.begin(), bytes.end()); });
    if (GST_BUFFER_FLAG_IS_SET(part, GST_BUFFER_FLAG_MARKER))
      frames.push_back(std::exchange(frame, {}));
    else
      frame.ends.push_back(frame.bytes.size());
  }
  REQUIRE(frames.size() == 6);
  return frames;
}

struct Shown {
  Shown() {
    const auto onDecodedFrame = [this](SamplePtr sample) {
      GstVideoInfo info;
      GstVideoFrame frame;
      gst_video_info_from_caps(&info, gst_sample_get_caps(sample.get()));
      REQUIRE(gst_video_frame_map(&frame, &info, gst_sample_get_buffer(sample.get()), GST_MAP_READ));
      std::string luma;
      for (int y = 0; y < info.height; ++y)
        luma.append(static_cast<const char*>(frame.data[0]) + y * frame.info.stride[0], info.width);
      const std::scoped_lock lock(mutex);
      hashes.push_back(std::hash<std::string>{}(luma));
      times.push_back(GST_BUFFER_PTS(frame.buffer));
      size = {info.width, info.height};
      gst_video_frame_unmap(&frame);
    };
    REQUIRE(decoder.start("video/x-h264,stream-format=byte-stream,alignment=nal ! avdec_h264 thread-type=slice",
                          onDecodedFrame, [](const std::string& error) { FAIL_CHECK(error); }));
  }

  /// The frame's time is ten times its number, and that of its slices a little less.
  void begin(const Sliced& frame, int number) {
    for (const size_t end : frame.ends)
      decoder.begin(Bytes(frame.bytes).first(end), number, 10 * number - 1);
  }

  void finish(const Sliced& frame, int number) {
    const size_t before = count();
    const BufferPtr buffer(gst_buffer_new_memdup(frame.bytes.data(), frame.bytes.size()));
    if (!frame.isKeyFrame)
      GST_BUFFER_FLAG_SET(buffer.get(), GST_BUFFER_FLAG_DELTA_UNIT);
    REQUIRE(decoder.push(buffer.get(), number, 10 * number));
    REQUIRE(test::eventually([&] { return count() > before; }));
  }

  void play(const std::vector<Sliced>& frames, bool bySlices) {
    for (int number = 0; const Sliced& frame : frames) {
      ++number;
      if (bySlices && !frame.isKeyFrame)
        begin(frame, number);
      finish(frame, number);
    }
  }

  size_t count() {
    const std::scoped_lock lock(mutex);
    return hashes.size();
  }

  std::mutex mutex;
  std::vector<size_t> hashes;
  std::vector<GstClockTime> times;
  std::pair<int, int> size;
  Decoder decoder;
};

TEST_CASE("view: slices that are decoded as they come give the pictures that whole frames give") {
  const auto frames = framesOf("format=I420,width=320,height=180");
  Shown whole;
  whole.play(frames, false);
  Shown sliced;
  sliced.play(frames, true);
  CHECK(sliced.hashes == whole.hashes);
  CHECK(whole.times == std::vector<GstClockTime>{10, 20, 30, 40, 50, 60});
  CHECK(sliced.times == std::vector<GstClockTime>{10, 19, 29, 40, 49, 59});

  SUBCASE("a frame whose end never comes is not shown, and does not harm the key frame after it") {
    Shown broken;
    broken.finish(frames[0], 1);
    broken.begin(frames[1], 2);
    broken.finish(frames[3], 4);
    broken.begin(frames[4], 5);
    broken.finish(frames[4], 5);
    CHECK(broken.hashes == std::vector{whole.hashes[0], whole.hashes[3], whole.hashes[4]});
    CHECK(broken.times == std::vector<GstClockTime>{10, 40, 49});
  }
}

TEST_CASE("nestrix264enc takes both layouts of colours, any size, several threads and the slower way") {
  struct Case {
    const char* caps;
    const char* settings;
    std::pair<int, int> size;
  };
  for (const auto& [caps, settings, size] :
       {Case{"format=NV12,width=214,height=122", "", {214, 122}}, Case{"format=I420,width=16,height=16", "", {16, 16}},
        Case{"format=I420,width=97,height=41", "bitrate=1", {96, 40}},
        Case{"format=NV12,width=320,height=200", "threads=3", {320, 200}},
        Case{"format=I420,width=64,height=32", "threads=4", {64, 32}},
        Case{"format=I420,width=160,height=90", "high-quality=true", {160, 90}}}) {
    INFO(std::string(caps), " ", std::string(settings));
    Shown shown;
    shown.play(framesOf(caps, settings), true);
    CHECK(shown.count() == 6);
    CHECK(shown.size == size);
  }
}

}  // namespace
}  // namespace nestri::view
