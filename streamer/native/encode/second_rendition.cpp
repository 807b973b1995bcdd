// SPDX-License-Identifier: Apache-2.0
#include "second_rendition.h"

#include "common/background_pool.h"

#include <gst/allocators/allocators.h>
#include <malloc.h>

#include <numeric>
#include <stop_token>
#include <utility>

namespace nestri {
namespace {

/// VA-API and OpenGL elements cache their import of a DMA-BUF on its GstMemory, for their own display. So a second
/// pipeline gets another GstMemory of the same file, which keeps the original in use.
void unshareDmaBuf(GstBuffer* buffer) {
  GstMemory* original = gst_buffer_peek_memory(buffer, 0);
  if (gst_is_dmabuf_memory(original) == FALSE)
    return;
  GstMemory* own = gst_dmabuf_allocator_alloc_with_flags(original->allocator, gst_dmabuf_memory_get_fd(original),
                                                         original->size, GST_FD_MEMORY_FLAG_DONT_CLOSE);
  gst_mini_object_set_qdata(GST_MINI_OBJECT(own), g_quark_from_static_string("nestri-original"),
                            gst_memory_ref(original),
                            [](gpointer memory) { const MemoryPtr released(static_cast<GstMemory*>(memory)); });
  gst_buffer_replace_all_memory(buffer, own);
}

}  // namespace

class SecondRendition::Pipeline final : private VideoEncoder::Owner {
 public:
  Pipeline(SecondRendition& rendition, const EncoderOptions& encoder, VideoUplink& uplink)
      : rendition_(rendition), uplink_(uplink), video_(encoder,
                                                       {rendition.options_, rendition.timeline_, rendition.slot_,
                                                        rendition.counters_, rendition.keyFrames_, rendition.framing_},
                                                       *this),
        pipeline_(GST_ELEMENT(gst_object_ref_sink(gst_pipeline_new("second-pipeline")))),
        watch_(pipeline_.get(), BusWatch::forwardTo(rendition.events_, "second"), makeBackgroundPool()),
        bitrateKbps_(encoder.bitrateKbps) {}

  ~Pipeline() override {
    // A VA-API encoder that is stopped within a frame posts an error, which would count against the next pipeline.
    gst_bus_set_flushing(GST_ELEMENT_BUS(pipeline_.get()), TRUE);
    stop_.request_stop();
    video_.interrupt();
    gst_element_set_state(pipeline_.get(), GST_STATE_NULL);
  }
  Pipeline(const Pipeline&) = delete;
  Pipeline& operator=(const Pipeline&) = delete;

  Result<void> start() {
    rendition_.timeline_.apply(pipeline_.get());
    gst_pipeline_set_latency(GST_PIPELINE(pipeline_.get()), 0);
    if (auto added = video_.addTo(pipeline_.get()); !added)
      return added;
    return video_.start(watch_);
  }

  [[nodiscard]] bool sendsOn(const VideoUplink& uplink) const { return &uplink == &uplink_; }

 private:
  [[nodiscard]] bool isConnected() const override { return !stop_.stop_requested(); }
  bool send(const VideoUplink::Part& part) override { return uplink_.sendSecond(part, stop_.get_token()); }

  void prepare(RawFrame& frame) override {
    // The first encoder has the cores, or the GPU, to itself for up to half a frame interval.
    const int64_t latest = frame.capturedAt + rendition_.slot_.paceNs() / 2;
    uplink_.awaitFirst(frame.capturedAt, std::chrono::nanoseconds(latest - rendition_.timeline_.now()));
    unshareDmaBuf(frame.buffer.get());
    if (const int kbps = rendition_.bitrateKbps_.load(); kbps > 0 && std::exchange(bitrateKbps_, kbps) != kbps)
      video_.setBitrate(kbps);
    if (const bool halved = rendition_.captured_.isHalved(); std::exchange(isHalved_, halved) != halved)
      video_.setHalved(halved);
    // The first frame is a key frame anyway.
    if (rendition_.wantsKeyFrame_.exchange(false) && hasBegun_)
      video_.requestKeyFrame(KeyFrameReason::pli);
    hasBegun_ = true;
  }

  SecondRendition& rendition_;
  VideoUplink& uplink_;
  VideoEncoder video_;
  ObjectPtr<GstElement> pipeline_;
  BusWatch watch_;
  std::stop_source stop_;
  int bitrateKbps_;
  bool isHalved_ = false;
  bool hasBegun_ = false;
};

SecondRendition::SecondRendition(const SessionOptions& options, const Timeline& timeline, FrameSlot& captured,
                                 const EventSink& events)
    : options_(options), timeline_(timeline), captured_(captured), events_(events), slot_(options.framerateFps),
      framing_({options.widthPx, options.heightPx}) {}

SecondRendition::~SecondRendition() {
  stop();
}

Result<void> SecondRendition::start(const EncoderOptions& encoder, VideoUplink& uplink) {
  stop();
  auto pipeline = std::make_unique<Pipeline>(*this, encoder, uplink);
  if (auto started = pipeline->start(); !started)
    return started;
  pipeline_ = std::move(pipeline);
  captured_.setFollower(&slot_);
  return {};
}

void SecondRendition::stop() {
  if (!pipeline_)
    return;
  captured_.setFollower(nullptr);
  pipeline_.reset();
  slot_.clear();
  // glibc would keep the encoder's frames in its arenas.
  malloc_trim(0);
}

void SecondRendition::leave(const VideoUplink& uplink) {
  if (pipeline_ && pipeline_->sendsOn(uplink))
    stop();
}

void SecondRendition::setTarget(int bitrateKbps, FrameSize size) {
  bitrateKbps_.store(bitrateKbps);
  framing_.set(size, std::nullopt);
}

void SecondRendition::requestKeyFrame() {
  wantsKeyFrame_.store(true);
  slot_.setAwaited(true);
}

SecondStats SecondRendition::stats() const {
  const auto keyFrames = keyFrames_.counts();
  return {.framesEncoded = counters_.framesEncoded.load(),
          .bytesEncoded = counters_.bytesEncoded.load(),
          .framesMissed = slot_.overtaken(),
          .keyFrames = std::reduce(keyFrames.begin(), keyFrames.end())};
}

}  // namespace nestri
