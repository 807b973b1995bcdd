// SPDX-License-Identifier: Apache-2.0
// The GStreamer plugin with the element `nestrix264enc`. A buffer that comes out is a slice or several, and the last
// one of a frame has the marker flag.
#include "frame_encoder.h"
#include "native/base/gst_ptr.h"

#include <gst/video/video.h>

#include <atomic>
#include <utility>

namespace nestri {
namespace {

enum Property : guint { kBitrate = 1, kFinest, kConstant, kThreads, kKeyFrameDistance, kHighQuality, kProperties };

/// A picture that can be read for as long as this lives.
class MappedFrame {
 public:
  MappedFrame(const GstVideoInfo& info, GstBuffer* buffer)
      : isMapped_(gst_video_frame_map(&frame_, &info, buffer, GST_MAP_READ) != FALSE) {}
  ~MappedFrame() {
    if (isMapped_)
      gst_video_frame_unmap(&frame_);
  }
  MappedFrame(const MappedFrame&) = delete;
  MappedFrame& operator=(const MappedFrame&) = delete;

  [[nodiscard]] bool isMapped() const { return isMapped_; }
  [[nodiscard]] Planes planes() const {
    const auto plane = [this](int component) {
      return Plane{GST_VIDEO_FRAME_COMP_DATA(&frame_, component), GST_VIDEO_FRAME_COMP_STRIDE(&frame_, component),
                   GST_VIDEO_FRAME_COMP_PSTRIDE(&frame_, component)};
    };
    return {plane(0), plane(1), plane(2)};
  }

 private:
  GstVideoFrame frame_;
  const bool isMapped_;
};

struct State {
  /// By Property. The bitrate holds from the next frame, the others from the next caps.
  std::array<std::atomic<int>, kProperties> values;
  GstVideoInfo info;
  std::unique_ptr<FrameEncoder> encoder;
  /// Held, so that nobody draws into it: what has changed is found by comparing.
  std::unique_ptr<MappedFrame> before;
  int64_t sinceKeyFrame = 0;
  GstClockTime pts = 0;
};

struct NestriX264Enc {
  GstVideoEncoder parent;
  State* state;
};
struct NestriX264EncClass {
  GstVideoEncoderClass parent;
};
G_DEFINE_TYPE(NestriX264Enc, nestri_x264_enc, GST_TYPE_VIDEO_ENCODER)

State& stateOf(void* element) {
  return *static_cast<NestriX264Enc*>(element)->state;
}

constexpr const char* kOutput = "video/x-h264,profile=constrained-baseline,stream-format=byte-stream,alignment=nal";

gboolean stop(GstVideoEncoder* element) {
  stateOf(element).encoder.reset();
  stateOf(element).before.reset();
  return TRUE;
}

gboolean setFormat(GstVideoEncoder* element, GstVideoCodecState* input) {
  State& state = stateOf(element);
  const GstVideoInfo& info = input->info;
  if (state.encoder && gst_video_info_is_equal(&state.info, &info) != FALSE)
    return TRUE;
  stop(element);
  state.info = info;
  // A picture of odd size loses its last row or column: H.264 in 4:2:0 has none.
  const Grid grid{info.width & ~1, info.height & ~1};
  state.encoder = FrameEncoder::open({
      .grid = grid,
      .framerateNumerator = info.fps_n,
      .framerateDenominator = info.fps_d,
      .colours = {.primaries = static_cast<int>(gst_video_color_primaries_to_iso(info.colorimetry.primaries)),
                  .transfer = static_cast<int>(gst_video_transfer_function_to_iso(info.colorimetry.transfer)),
                  .matrix = static_cast<int>(gst_video_color_matrix_to_iso(info.colorimetry.matrix)),
                  .isFullRange = info.colorimetry.range == GST_VIDEO_COLOR_RANGE_0_255},
      .preset = state.values[kHighQuality] != 0 ? "veryfast" : "ultrafast",
      .threads = state.values[kThreads],
      .finest = state.values[kFinest],
      .constant = state.values[kConstant],
  });
  if (!state.encoder) {
    GST_ELEMENT_ERROR(element, LIBRARY, INIT, ("x264 does not accept frames of %dx%d", info.width, info.height),
                      (nullptr));
    return FALSE;
  }
  GstVideoCodecState* output = gst_video_encoder_set_output_state(element, gst_caps_from_string(kOutput), input);
  output->info.width = grid.widthPx;
  output->info.height = grid.heightPx;
  gst_video_codec_state_unref(output);
  return TRUE;
}

GstFlowReturn handleFrame(GstVideoEncoder* element, GstVideoCodecFrame* given) {
  CPtr<GstVideoCodecFrame, &gst_video_codec_frame_unref> frame(given);
  State& state = stateOf(element);
  auto mapped = std::make_unique<MappedFrame>(state.info, frame->input_buffer);
  if (!mapped->isMapped()) {
    GST_ELEMENT_ERROR(element, STREAM, ENCODE, ("cannot map the input frame"), (nullptr));
    return GST_FLOW_ERROR;
  }
  const int distance = state.values[kKeyFrameDistance];
  const bool isKeyFrame = !state.before || GST_VIDEO_CODEC_FRAME_IS_FORCE_KEYFRAME(frame.get()) ||
                          (distance > 0 && state.sinceKeyFrame >= distance);
  state.sinceKeyFrame = isKeyFrame ? 1 : state.sinceKeyFrame + 1;
  if (isKeyFrame)
    GST_VIDEO_CODEC_FRAME_SET_SYNC_POINT(frame.get());
  frame->dts = frame->pts;
  const double intervalMs = static_cast<double>(frame->pts - std::exchange(state.pts, frame->pts)) / GST_MSECOND;

  GstFlowReturn flow = GST_FLOW_OK;
  const auto send = [&](std::span<const uint8_t> bytes, bool isLast) {
    if (flow != GST_FLOW_OK)
      return;
    frame->output_buffer = gst_buffer_new_memdup(bytes.data(), bytes.size());
    if (isLast)
      GST_BUFFER_FLAG_SET(frame->output_buffer, GST_BUFFER_FLAG_MARKER);
    flow = isLast ? gst_video_encoder_finish_frame(element, frame.release())
                  : gst_video_encoder_finish_subframe(element, frame.get());
  };
  const Planes before = isKeyFrame ? Planes{} : state.before->planes();
  if (!state.encoder->encode({mapped->planes(), isKeyFrame ? nullptr : &before, state.values[kBitrate], intervalMs},
                             send)) {
    GST_ELEMENT_ERROR(element, STREAM, ENCODE, ("x264 failed to encode a frame"), (nullptr));
    return GST_FLOW_ERROR;
  }
  state.before = std::move(mapped);
  return flow;
}

gboolean proposeAllocation(GstVideoEncoder* element, GstQuery* query) {
  gst_query_add_allocation_meta(query, GST_VIDEO_META_API_TYPE, nullptr);
  return GST_VIDEO_ENCODER_CLASS(nestri_x264_enc_parent_class)->propose_allocation(element, query);
}

void installProperties(GObjectClass* object) {
  object->set_property = [](GObject* self, guint id, const GValue* value, GParamSpec*) {
    stateOf(self).values[id] = id == kHighQuality ? g_value_get_boolean(value) : g_value_get_int(value);
  };
  object->get_property = [](GObject* self, guint id, GValue* value, GParamSpec*) {
    (id == kHighQuality ? g_value_set_boolean : g_value_set_int)(value, stateOf(self).values[id]);
  };
  constexpr auto kFlags = static_cast<GParamFlags>(G_PARAM_READWRITE | G_PARAM_CONSTRUCT | G_PARAM_STATIC_STRINGS);
  const auto number = [object](Property id, const char* name, const char* meaning, int least, int most, int usual) {
    g_object_class_install_property(object, id, g_param_spec_int(name, nullptr, meaning, least, most, usual, kFlags));
  };
  number(kBitrate, "bitrate", "Target bitrate in kbit/s", 1, G_MAXINT, 6000);
  number(kFinest, "min-quantizer", "Lowest quantizer of any frame", kFinestQuantizer, kQuantizers - 1, 11);
  number(kConstant, "quantizer", "Constant quantizer; 0 = follow the bitrate", 0, kQuantizers - 1, 0);
  number(kThreads, "threads", "Threads per frame", 1, 16, 1);
  number(kKeyFrameDistance, "key-int-max", "Frames from one key frame to the next; 0 = on request", 0, G_MAXINT, 0);
  g_object_class_install_property(object, kHighQuality,
                                  g_param_spec_boolean("high-quality", nullptr, "Slower and better", FALSE, kFlags));
}

void nestri_x264_enc_class_init(NestriX264EncClass* klass) {
  installProperties(G_OBJECT_CLASS(klass));
  G_OBJECT_CLASS(klass)->finalize = [](GObject* self) {
    delete &stateOf(self);
    G_OBJECT_CLASS(nestri_x264_enc_parent_class)->finalize(self);
  };
  GstElementClass* element = GST_ELEMENT_CLASS(klass);
  gst_element_class_set_static_metadata(element, "x264 for games", "Codec/Encoder/Video",
                                        "H.264 by x264, without its look-ahead", "Nestri on Kubernetes");
  addPadTemplate(element, GST_PAD_SINK,
                 "video/x-raw,format={I420,NV12},width=[16,16384],height=[16,16384],framerate=[1/1,1000/1]");
  addPadTemplate(element, GST_PAD_SRC, kOutput);
  GstVideoEncoderClass* encoder = GST_VIDEO_ENCODER_CLASS(klass);
  encoder->set_format = &setFormat;
  encoder->handle_frame = &handleFrame;
  encoder->propose_allocation = &proposeAllocation;
  encoder->stop = &stop;
}

void nestri_x264_enc_init(NestriX264Enc* self) {
  self->state = new State();
}

gboolean registerElement(GstPlugin* plugin) {
  return gst_element_register(plugin, "nestrix264enc", GST_RANK_NONE, nestri_x264_enc_get_type());
}

}  // namespace
}  // namespace nestri

#define PACKAGE "nestri"
// What x264 makes of the plugin that links it. The source is Apache-2.0.
GST_PLUGIN_DEFINE(GST_VERSION_MAJOR, GST_VERSION_MINOR, nestrix264, "x264 for games", nestri::registerElement, "1",
                  "GPL", "Nestri on Kubernetes", "Nestri on Kubernetes")
