// SPDX-License-Identifier: Apache-2.0
#include "encoder_pipeline.h"

#include "common/caps_edit.h"

#include <algorithm>
#include <utility>

namespace nestri {
namespace {

// Different streams: a browser would hold the video back to play it in step with the audio.
constexpr const char* kVideoStream = "video";
constexpr const char* kAudioStream = "audio";
/// Audio packets that may wait for the socket, 10 ms each; more only when the machine stands still.
constexpr guint64 kAudioQueuePackets = 20;

/// webrtcbin turns it into the attribute of packages/protocol/src/media/second-rendition.ts.
constexpr const char* kSecondRenditionField = "a-x-nestri-second-rendition";

/// All streams are encrypted with the same key, and only their SSRCs keep them apart.
uint32_t unusedSsrc(std::initializer_list<uint32_t> used) {
  uint32_t ssrc = 0;
  while (ssrc == 0 || std::ranges::find(used, ssrc) != used.end())
    ssrc = g_random_int();
  return ssrc;
}

}  // namespace

EncoderPipeline::EncoderPipeline(const EncoderOptions& encoder, Context context)
    : encoderOptions_(encoder), context_(std::move(context)),
      video_(encoder,
             {context_.options, *context_.timeline, context_.slot, context_.counters, context_.keyFrames,
              *context_.framing},
             *this) {}

Result<std::unique_ptr<EncoderPipeline>> EncoderPipeline::create(const EncoderOptions& encoder, Context context) {
  std::unique_ptr<EncoderPipeline> made(new EncoderPipeline(encoder, std::move(context)));
  if (auto built = made->build(); !built)
    return std::unexpected(built.error());
  return made;
}

EncoderPipeline::~EncoderPipeline() {
  stop();
}

void EncoderPipeline::stop() {
  if (stopped_ || !pipeline_)
    return;
  stopped_ = true;
  if (publisher_)
    publisher_->retire();
  // First wake the streaming thread that may be waiting for a frame or for the connection, then stop it.
  video_.interrupt();
  if (uplink_)
    uplink_->close();
  gst_element_set_state(pipeline_.get(), GST_STATE_NULL);
  // Not destroyed: a game that rumbles or copies just now speaks to it from another thread.
  if (dataChannels_)
    dataChannels_->close();
  watch_.reset();
}

Result<void> EncoderPipeline::build() {
  pipeline_.reset(GST_ELEMENT(gst_object_ref_sink(gst_pipeline_new("encoder-pipeline"))));
  context_.timeline->apply(pipeline_.get());
  // The latency of the elements is none of webrtcbin's business: nothing here plays in step with anything.
  gst_pipeline_set_latency(GST_PIPELINE(pipeline_.get()), 0);
  watch_.emplace(pipeline_.get(), BusWatch::forwardTo(context_.events, "encoder"));
  auto publisher =
      Publisher::create(pipeline_.get(), {.stunServer = context_.options.stunServer,
                                          .events = context_.events,
                                          .onConnection = [this](bool connected) { onConnection(connected); }});
  if (!publisher)
    return std::unexpected(publisher.error());
  publisher_ = std::move(*publisher);
  if (auto linked = video_.addTo(pipeline_.get()); !linked)
    return linked;
  if (auto added = addVideoSection(); !added)
    return added;
  if (auto linked = linkAudio(); !linked)
    return linked;
  // webrtcbin takes data channels from READY on; the echo channel puts the data section into the first offer.
  if (gst_element_set_state(pipeline_.get(), GST_STATE_READY) == GST_STATE_CHANGE_FAILURE)
    return fail("ERR_PIPELINE", watch_->firstError());
  dataChannels_ = std::make_unique<DataChannels>(
      publisher_->element(), DataChannels::Context{context_.hub, context_.echo, context_.phase, context_.screens,
                                                   context_.timeline, context_.events});
  return dataChannels_->openEcho(context_.options.echoStreamId);
}

/// The video leaves the pipeline behind its encoder. To webrtcbin it is a section of the offer.
Result<void> EncoderPipeline::addVideoSection() {
  const uint32_t ssrc = unusedSsrc({context_.audioSsrc});
  const uint32_t secondSsrc = unusedSsrc({context_.audioSsrc, ssrc});
  videoCaps_ = offeredCaps(encoderOptions_.rtpCaps, ssrc, kVideoMid);
  int payloadType = 0;
  if (!videoCaps_ ||
      gst_structure_get_int(gst_caps_get_structure(videoCaps_.get(), 0), "payload", &payloadType) == FALSE)
    return fail("ERR_PIPELINE", "video: the RTP caps cannot be read");
  offerExtensions(videoCaps_.get(), context_.options.extensions);
  if (context_.options.offersSecondRendition)
    gst_caps_set_simple(videoCaps_.get(), kSecondRenditionField, G_TYPE_STRING, std::to_string(secondSsrc).c_str(),
                        nullptr);
  uplink_.emplace(VideoStream{.ssrc = ssrc,
                              .payloadType = static_cast<uint8_t>(payloadType),
                              .mid = kVideoMid,
                              .extensions = context_.options.extensions,
                              // SRTP cannot count a roll-over that comes before the first packet that arrives.
                              .firstSeq = static_cast<uint16_t>(g_random_int_range(0, 0x8000)),
                              .firstTimestamp = g_random_int(),
                              .secondSsrc = secondSsrc},
                  *context_.timeline, std::bind_front(&EncoderPipeline::onFeedback, this));
  auto input = publisher_->addInput(kVideoStream);
  if (!input)
    return std::unexpected(input.error());
  videoInput_ = std::move(*input);
  return {};
}

Result<void> EncoderPipeline::linkAudio() {
  if (!context_.options.audio)
    return {};
  const ObjectPtr<GstElement> source = makeElement("appsrc", "audio-packets");
  if (!source)
    return fail("ERR_PLUGIN", "appsrc is not installed");
  const CapsPtr caps = offeredCaps(context_.options.audio->rtpCaps, context_.audioSsrc, kAudioMid);
  if (!caps)
    return fail("ERR_PIPELINE", "audio: the RTP caps cannot be read");
  g_object_set(source.get(), "is-live", TRUE, "format", GST_FORMAT_TIME, "caps", caps.get(), "max-buffers",
               kAudioQueuePackets, "max-bytes", G_GUINT64_CONSTANT(0), "max-time", G_GUINT64_CONSTANT(0), nullptr);
  gst_util_set_object_arg(G_OBJECT(source.get()), "leaky-type", "downstream");
  audioSource_ = share(GST_APP_SRC(source.get()));
  gst_bin_add(GST_BIN(pipeline_.get()), source.get());
  auto input = publisher_->addInput(kAudioStream);
  if (!input)
    return std::unexpected(input.error());
  if (gst_pad_link(staticPad(source.get(), "src").get(), input->get()) != GST_PAD_LINK_OK)
    return fail("ERR_PIPELINE", "audio and webrtcbin cannot be linked");
  return {};
}

Result<void> EncoderPipeline::start() {
  return video_.start(*watch_);
}

void EncoderPipeline::retire() {
  retired_.store(true);
  publisher_->retire();
}

/// Not before the encoder has shown that it works: webrtcbin makes its offer when it knows all formats.
void EncoderPipeline::onFirstFrame(const GstCaps* caps) {
  context_.events(TransitionEvent{"encoder", "", capsText(caps)});
  context_.events(FirstFrameEvent{});
  context_.events(TransitionEvent{"rtp", "", capsText(videoCaps_.get())});
  gst_pad_send_event(videoInput_.get(), gst_event_new_stream_start("video"));
  gst_pad_send_event(videoInput_.get(), gst_event_new_caps(videoCaps_.get()));
}

void EncoderPipeline::onCapturedSize(FrameSize size) {
  context_.letterbox->setDesktop(size.widthPx, size.heightPx);
}

void EncoderPipeline::onEncodedSize(FrameSize size) {
  context_.letterbox->setFrame(size.widthPx, size.heightPx);
}

bool EncoderPipeline::send(const VideoUplink::Part& part) {
  if (part.beginsFrame) {
    if (const auto seq = context_.echo->take(part.capturedAt))
      dataChannels_->sendEcho(uplink_->stream().timestampAt(part.capturedAt), *seq);
  }
  return uplink_->send(part);
}

void EncoderPipeline::onFeedback(const VideoSender::Feedback& feedback) {
  if (feedback.wantsKeyFrame)
    requestKeyFrame(KeyFrameReason::pli);
  if (feedback.wantsSecondKeyFrame)
    context_.onSecondKeyFrameRequest();
  if (feedback.link && !retired_.load())
    context_.events(*feedback.link);
}

void EncoderPipeline::pushAudio(GstSample* sample) {
  // Sound that waited for the connection would be too old to play.
  if (audioSource_ && connected_.load())
    gst_app_src_push_buffer(audioSource_.get(), gst_buffer_ref(gst_sample_get_buffer(sample)));
}

void EncoderPipeline::onConnection(bool connected) {
  connected_.store(connected);
  if (connected) {
    video_.timeFrom(context_.timeline->now());
    if (const auto opened = uplink_->open(publisher_->element()); !opened)
      context_.events(ErrorEvent{"encoder", "webrtcbin", opened.error().message});
  } else if (!retired_.load()) {
    context_.hub->releaseAll();
  }
}

}  // namespace nestri
