// SPDX-License-Identifier: Apache-2.0
// nestri-encoder-trial: encodes the test picture by a gst-launch text and prints, as JSON, how long each frame took,
// how large it is, what it cost the processor, and how much of the picture is left (SSIM of the brightness). For
// benchmarks.

#include "capture/painter.h"
#include "common/bus_watch.h"
#include "common/frame_parts.h"
#include "session/gst_start.h"

#include <gst/app/gstappsink.h>
#include <gst/app/gstappsrc.h>
#include <gst/video/video.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace nestri::tools {
namespace {

constexpr auto kUsage = "usage: nestri-encoder-trial CODEC WIDTH HEIGHT FPS FRAMES LAUNCH [PROPERTY=VALUE]\n"
                        "PROPERTY gets the value when half of the frames are encoded.\n";
/// An encoder that has not given a frame by then wants to see another one first.
constexpr GstClockTime kTimeout = 2 * GST_SECOND;
/// Every so many frames are compared: comparing costs more than encoding.
constexpr int kCompareEvery = 10;

struct Trial {
  std::string codec;
  int widthPx;
  int heightPx;
  int fps;
  int frames;
  std::string launch;
  std::string property;
  std::string value;
};

struct Encoded {
  double ms;
  BufferPtr buffer;
};

[[noreturn]] void giveUp(const std::string& reason) {
  std::fprintf(stderr, "%s\n", reason.c_str());
  std::exit(1);
}

/// What `text` makes of pictures that are pushed into it.
class Way {
 public:
  Way(const std::string& text, GstCaps* caps) {
    GError* raw = nullptr;
    const std::string whole = "appsrc name=in format=time is-live=true ! " + text + " ! appsink name=out sync=false";
    GstElement* parsed = gst_parse_launch_full(whole.c_str(), nullptr, GST_PARSE_FLAG_FATAL_ERRORS, &raw);
    const ErrorPtr error(raw);
    if (parsed == nullptr)
      giveUp(error->message);
    pipeline_.reset(GST_ELEMENT(gst_object_ref_sink(parsed)));
    watch_.emplace(pipeline_.get(), [](const BusReport&) {});
    in_.reset(GST_APP_SRC(gst_bin_get_by_name(GST_BIN(parsed), "in")));
    out_.reset(GST_APP_SINK(gst_bin_get_by_name(GST_BIN(parsed), "out")));
    gst_app_src_set_caps(in_.get(), caps);
    gst_element_set_state(parsed, GST_STATE_PLAYING);
  }
  ~Way() { gst_element_set_state(pipeline_.get(), GST_STATE_NULL); }
  Way(const Way&) = delete;
  Way& operator=(const Way&) = delete;

  void push(BufferPtr buffer) { gst_app_src_push_buffer(in_.get(), buffer.release()); }
  void finish() { gst_app_src_end_of_stream(in_.get()); }
  SamplePtr pull(GstClockTime timeout) {
    SamplePtr sample(gst_app_sink_try_pull_sample(out_.get(), timeout));
    if (!sample && !watch_->firstError().empty())
      giveUp(watch_->firstError());
    return sample;
  }
  [[nodiscard]] GstElement* pipeline() const { return pipeline_.get(); }

 private:
  ObjectPtr<GstElement> pipeline_;
  std::optional<BusWatch> watch_;
  ObjectPtr<GstAppSrc> in_;
  ObjectPtr<GstAppSink> out_;
};

double cpuMs(clockid_t clock) {
  timespec now{};
  clock_gettime(clock, &now);
  return static_cast<double>(now.tv_sec) * 1e3 + static_cast<double>(now.tv_nsec) / 1e6;
}

BufferPtr paint(Painter& painter, int frame, int fps) {
  auto buffer = painter.paint();
  if (!buffer)
    giveUp(buffer.error().message);
  GST_BUFFER_PTS(buffer->get()) = gst_util_uint64_scale_int(GST_SECOND, frame, fps);
  GST_BUFFER_DURATION(buffer->get()) = GST_SECOND / static_cast<guint64>(fps);
  return std::move(*buffer);
}

std::vector<Encoded> encode(const Trial& trial, CapsPtr& caps) {
  using Clock = std::chrono::steady_clock;
  Painter painter(trial.widthPx, trial.heightPx, trial.fps);
  Way way(trial.launch, painter.caps());
  const ObjectPtr<GstElement> encoder(gst_bin_get_by_name(GST_BIN(way.pipeline()), "encoder"));
  std::vector<Encoded> frames;
  std::vector<Clock::time_point> pushed;
  size_t behind = 0;
  BufferPtr parts;
  const auto take = [&](GstClockTime timeout) {
    SamplePtr sample;
    do {
      if (!(sample = way.pull(timeout)))
        return false;
      GstBuffer* part = gst_buffer_ref(gst_sample_get_buffer(sample.get()));
      parts.reset(parts ? gst_buffer_append(parts.release(), part) : part);
    } while (!endsFrame(gst_sample_get_caps(sample.get()), gst_sample_get_buffer(sample.get())));
    const std::chrono::duration<double, std::milli> took = Clock::now() - pushed[frames.size()];
    frames.push_back({took.count(), std::move(parts)});
    if (!caps)
      caps = share(gst_sample_get_caps(sample.get()));
    return true;
  };
  for (int i = 0; i < trial.frames; ++i) {
    if (i == trial.frames / 2 && !trial.property.empty())
      gst_util_set_object_arg(G_OBJECT(encoder.get()), trial.property.c_str(), trial.value.c_str());
    BufferPtr frame = paint(painter, i, trial.fps);
    pushed.push_back(Clock::now());
    way.push(std::move(frame));
    while (frames.size() + behind < pushed.size()) {
      if (!take(kTimeout))
        ++behind;
    }
  }
  way.finish();
  while (frames.size() < pushed.size() && take(kTimeout)) {
  }
  return frames;
}

/// Structural similarity of the brightness in blocks of 8 by 8 pixels, 1 = the same.
double similarity(const GstVideoFrame& a, const GstVideoFrame& b) {
  constexpr int kBlock = 8;
  constexpr double kC1 = 6.5025;
  constexpr double kC2 = 58.5225;
  constexpr double kPixels = kBlock * kBlock;
  double sum = 0;
  int blocks = 0;
  for (int top = 0; top + kBlock <= GST_VIDEO_FRAME_HEIGHT(&a); top += kBlock) {
    for (int left = 0; left + kBlock <= GST_VIDEO_FRAME_WIDTH(&a); left += kBlock) {
      double sumA = 0, sumB = 0, squares = 0, products = 0, squaresB = 0;
      for (int y = top; y < top + kBlock; ++y) {
        const auto* rowA = static_cast<const uint8_t*>(GST_VIDEO_FRAME_PLANE_DATA(&a, 0)) +
                           static_cast<ptrdiff_t>(y) * GST_VIDEO_FRAME_PLANE_STRIDE(&a, 0) + left;
        const auto* rowB = static_cast<const uint8_t*>(GST_VIDEO_FRAME_PLANE_DATA(&b, 0)) +
                           static_cast<ptrdiff_t>(y) * GST_VIDEO_FRAME_PLANE_STRIDE(&b, 0) + left;
        for (int x = 0; x < kBlock; ++x) {
          const double pixelA = rowA[x], pixelB = rowB[x];
          sumA += pixelA;
          sumB += pixelB;
          squares += pixelA * pixelA;
          squaresB += pixelB * pixelB;
          products += pixelA * pixelB;
        }
      }
      const double meanA = sumA / kPixels, meanB = sumB / kPixels;
      const double varianceA = squares / kPixels - meanA * meanA, varianceB = squaresB / kPixels - meanB * meanB;
      const double covariance = products / kPixels - meanA * meanB;
      sum += (2 * meanA * meanB + kC1) * (2 * covariance + kC2) /
             ((meanA * meanA + meanB * meanB + kC1) * (varianceA + varianceB + kC2));
      ++blocks;
    }
  }
  return sum / blocks;
}

std::string decoderOf(const std::string& codec) {
  if (codec == "vp8")
    return "vp8dec";
  if (codec == "av1")
    return makeElement("dav1ddec") ? "dav1ddec" : "av1dec";
  return std::string("h264parse ! ") + (makeElement("avdec_h264") ? "avdec_h264" : "openh264dec");
}

/// Mean similarity of the frames before `until`, which are painted again.
double compare(const Trial& trial, const std::vector<Encoded>& frames, GstCaps* caps, int until) {
  Painter painter(trial.widthPx, trial.heightPx, trial.fps);
  GstVideoInfo info;
  gst_video_info_from_caps(&info, painter.caps());
  Way way(decoderOf(trial.codec) + " ! videoconvert ! video/x-raw,format=I420", caps);
  double sum = 0;
  int compared = 0;
  int decoded = 0;
  const auto take = [&](GstClockTime timeout) {
    const SamplePtr sample = way.pull(timeout);
    if (!sample)
      return false;
    const BufferPtr original = paint(painter, decoded, trial.fps);
    if (decoded++ % kCompareEvery != 0)
      return true;
    GstVideoFrame a, b;
    if (gst_video_frame_map(&a, &info, original.get(), GST_MAP_READ) == FALSE)
      giveUp("the painted picture cannot be read");
    if (gst_video_frame_map(&b, &info, gst_sample_get_buffer(sample.get()), GST_MAP_READ) == FALSE)
      giveUp("the decoded picture cannot be read");
    sum += similarity(a, b);
    ++compared;
    gst_video_frame_unmap(&a);
    gst_video_frame_unmap(&b);
    return true;
  };
  for (int i = 0; i < until && i < static_cast<int>(frames.size()); ++i) {
    way.push(BufferPtr(gst_buffer_ref(frames[static_cast<size_t>(i)].buffer.get())));
    take(20 * GST_MSECOND);
  }
  way.finish();
  while (take(kTimeout)) {
  }
  return compared == 0 ? 0 : sum / compared;
}

void print(const char* name, const std::vector<Encoded>& frames, const std::function<double(const Encoded&)>& read) {
  std::printf("\"%s\":[", name);
  for (size_t i = 0; i < frames.size(); ++i)
    std::printf("%s%.3f", i == 0 ? "" : ",", read(frames[i]));
  std::printf("],");
}

int run(const Trial& trial) {
  CapsPtr caps;
  // Painting is this thread's work, encoding that of others.
  const auto cost = [] { return cpuMs(CLOCK_PROCESS_CPUTIME_ID) - cpuMs(CLOCK_THREAD_CPUTIME_ID); };
  const double before = cost();
  const std::vector<Encoded> frames = encode(trial, caps);
  const double spent = cost() - before;
  if (frames.empty())
    giveUp("no frame came out");
  const int until = trial.property.empty() ? trial.frames : trial.frames / 2;
  const double ssim = compare(trial, frames, caps.get(), until);
  std::printf("{");
  print("frameMs", frames, [](const Encoded& frame) { return frame.ms; });
  print("frameBytes", frames,
        [](const Encoded& frame) { return static_cast<double>(gst_buffer_get_size(frame.buffer.get())); });
  std::printf("\"cpuMs\":%.1f,\"ssim\":%.5f}\n", spent, ssim);
  return 0;
}

}  // namespace
}  // namespace nestri::tools

int main(int count, char** words) {
  if (count < 7) {
    std::fputs(nestri::tools::kUsage, stderr);
    return 64;
  }
  const std::string change = count > 7 ? words[7] : "";
  const size_t sign = change.find('=');
  if (auto started = nestri::startGStreamer(); !started) {
    std::fprintf(stderr, "%s\n", started.error().message.c_str());
    return 1;
  }
  return nestri::tools::run({
      .codec = words[1],
      .widthPx = std::atoi(words[2]),
      .heightPx = std::atoi(words[3]),
      .fps = std::atoi(words[4]),
      .frames = std::atoi(words[5]),
      .launch = words[6],
      .property = change.substr(0, sign),
      .value = sign == std::string::npos ? "" : change.substr(sign + 1),
  });
}
