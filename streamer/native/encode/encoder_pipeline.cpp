// SPDX-License-Identifier: Apache-2.0
#include "encoder_pipeline.h"

#include "common/caps_edit.h"

#include <gst/rtp/rtp.h>
#include <gst/video/video.h>

#include <cmath>
#include <utility>

namespace nestri {
namespace {

// Different streams: a browser would hold the video back to play it in step with the audio.
constexpr const char* kVideoStream = "video";
constexpr const char* kAudioStream = "audio";
constexpr GstClockTime kStartTimeout = 5 * GST_SECOND;
/// Audio packets that may wait for the socket, 10 ms each; more only when the machine stands still.
constexpr guint64 kAudioQueuePackets = 20;

/// The element behind the ghost pad `name` of a bin.
ObjectPtr<GstElement> elementBehind(GstElement* bin, const char* name) {
  const ObjectPtr<GstPad> ghost = staticPad(bin, name);
  if (!ghost || !GST_IS_GHOST_PAD(ghost.get()))
    return nullptr;
  const ObjectPtr<GstPad> target(gst_ghost_pad_get_target(GST_GHOST_PAD(ghost.get())));
  return ObjectPtr<GstElement>(target ? gst_pad_get_parent_element(target.get()) : nullptr);
}

/// The capsfilter of a bin that names a frame size, or null.
ObjectPtr<GstElement> sizeFilterIn(GstElement* bin) {
  for (const GList* child = GST_BIN_CHILDREN(bin); child != nullptr; child = child->next) {
    auto* element = GST_ELEMENT(child->data);
    if (g_strcmp0(GST_OBJECT_NAME(gst_element_get_factory(element)), "capsfilter") != 0)
      continue;
    const CapsPtr caps = filterCapsOf(element);
    if (gst_caps_get_size(caps.get()) == 1 && gst_structure_has_field(gst_caps_get_structure(caps.get(), 0), "width"))
      return share(element);
  }
  return nullptr;
}

}  // namespace

EncoderPipeline::EncoderPipeline(const EncoderOptions& encoder, Context context)
    : encoderOptions_(encoder), context_(std::move(context)), tracker_(context_.counters),
      bitrateKbps_(encoder.bitrateKbps), streamSize_{context_.options.widthPx, context_.options.heightPx} {}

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
  context_.slot.interrupt(taker_);
  if (uplink_)
    uplink_->close();
  gst_element_set_state(pipeline_.get(), GST_STATE_NULL);
  // Not destroyed: a game that rumbles or copies just now speaks to it from another thread.
  if (dataChannels_)
    dataChannels_->close();
  watch_.reset();
}

Result<ObjectPtr<GstElement>> EncoderPipeline::parseBin(const std::string& text, const char* name) {
  GError* raw = nullptr;
  GstElement* bin = gst_parse_bin_from_description_full(text.c_str(), TRUE, nullptr, GST_PARSE_FLAG_FATAL_ERRORS, &raw);
  const ErrorPtr error(raw);
  if (bin == nullptr)
    return fail("ERR_PIPELINE", std::string(name) + ": " + (error ? error->message : "cannot be built"));
  gst_object_set_name(GST_OBJECT(bin), name);
  gst_bin_add(GST_BIN(pipeline_.get()), bin);
  return ObjectPtr<GstElement>(GST_ELEMENT(gst_object_ref(bin)));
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
  if (auto linked = linkVideo(); !linked)
    return linked;
  if (auto linked = linkAudio(); !linked)
    return linked;
  addProbes();
  // webrtcbin takes data channels from READY on; the echo channel puts the data section into the first offer.
  if (gst_element_set_state(pipeline_.get(), GST_STATE_READY) == GST_STATE_CHANGE_FAILURE)
    return fail("ERR_PIPELINE", watch_->firstError());
  dataChannels_ = std::make_unique<DataChannels>(
      publisher_->element(), DataChannels::Context{context_.hub, context_.echo, context_.phase, context_.screens,
                                                   context_.timeline, context_.events});
  return dataChannels_->openEcho(context_.options.echoStreamId);
}

Result<void> EncoderPipeline::linkVideo() {
  const ObjectPtr<GstElement> source = makeElement("appsrc", "frames");
  if (!source)
    return fail("ERR_PLUGIN", "appsrc is not installed");
  // Parsed as one text: caps may stand between the two.
  const std::string& payloader = encoderOptions_.payloader;
  auto bin = parseBin(encoderOptions_.launch + (payloader.empty() ? "" : " ! " + payloader), "encoder-bin");
  if (!bin)
    return std::unexpected(bin.error());
  encoderBin_ = std::move(*bin);
  encoder_.reset(gst_bin_get_by_name(GST_BIN(encoderBin_.get()), "encoder"));
  if (!encoder_)
    return fail("ERR_PIPELINE", "no element is named encoder");

  g_object_set(source.get(), "is-live", TRUE, "format", GST_FORMAT_TIME, nullptr);
  videoSource_ = share(GST_APP_SRC(source.get()));
  GstAppSrcCallbacks callbacks{};
  callbacks.need_data = [](GstAppSrc*, guint, gpointer self) { static_cast<EncoderPipeline*>(self)->onNeedData(); };
  gst_app_src_set_callbacks(videoSource_.get(), &callbacks, this, nullptr);
  gst_bin_add(GST_BIN(pipeline_.get()), source.get());
  if (auto linked = linkSource(source.get()); !linked)
    return linked;
  return linkOutlet();
}

/// The picture leaves the pipeline behind its encoder. To webrtcbin it is a section of the offer.
Result<void> EncoderPipeline::linkOutlet() {
  if (!encoderOptions_.payloader.empty()) {
    const ObjectPtr<GstElement> payloader = elementBehind(encoderBin_.get(), "src");
    if (!payloader || !GST_IS_RTP_BASE_PAYLOAD(payloader.get()))
      return fail("ERR_PIPELINE", "the payloader text does not end in a payloader");
    g_object_set(payloader.get(), "mtu", gst_rtp_buffer_calc_packet_len(VideoSender::kMostPayloadBytes, 0, 0), nullptr);
  }
  const ObjectPtr<GstElement> sink = makeElement("fakesink", "outlet");
  if (!sink)
    return fail("ERR_PLUGIN", "fakesink is not installed");
  g_object_set(sink.get(), "async", FALSE, nullptr);
  gst_bin_add(GST_BIN(pipeline_.get()), sink.get());
  if (gst_element_link(encoderBin_.get(), sink.get()) == FALSE)
    return fail("ERR_PIPELINE", "the encoder's launch text has no output");

  uint32_t ssrc = 0;
  // Sound is encrypted with the same key, and a source of its own is all that keeps the two apart.
  while (ssrc == 0 || ssrc == context_.audioSsrc)
    ssrc = g_random_int();
  videoCaps_ = offeredCaps(encoderOptions_.rtpCaps, ssrc, kVideoMid);
  int payloadType = 0;
  if (!videoCaps_ ||
      gst_structure_get_int(gst_caps_get_structure(videoCaps_.get(), 0), "payload", &payloadType) == FALSE)
    return fail("ERR_PIPELINE", "video: the RTP caps cannot be read");
  offerExtensions(videoCaps_.get(), context_.options.extensions);
  uplink_.emplace(VideoStream{.ssrc = ssrc,
                              .payloadType = static_cast<uint8_t>(payloadType),
                              .mid = kVideoMid,
                              .extensions = context_.options.extensions,
                              // SRTP cannot count a roll-over that comes before the first packet that arrives.
                              .firstSeq = static_cast<uint16_t>(g_random_int_range(0, 0x8000)),
                              .firstTimestamp = g_random_int()},
                  *context_.timeline, std::bind_front(&EncoderPipeline::onFeedback, this));
  auto input = publisher_->addInput(kVideoStream);
  if (!input)
    return std::unexpected(input.error());
  videoInput_ = std::move(*input);
  return {};
}

/// Pictures get the stream's size on the way: on a GPU by what the encoder's text begins with.
Result<void> EncoderPipeline::linkSource(GstElement* source) {
  bool isLinked = false;
  if (context_.options.source.gpu.empty()) {
    const ObjectPtr<GstElement> scale = makeElement("videoscale", "scale");
    const ObjectPtr<GstElement> size = makeElement("capsfilter", "size");
    if (!scale || !size)
      return fail("ERR_PLUGIN", "videoscale or capsfilter is not installed");
    // With pixels that are no squares the scaler would need no borders, and browsers show squares.
    const CapsPtr wanted(gst_caps_new_simple("video/x-raw", "width", G_TYPE_INT, context_.options.widthPx, "height",
                                             G_TYPE_INT, context_.options.heightPx, "pixel-aspect-ratio",
                                             GST_TYPE_FRACTION, 1, 1, nullptr));
    g_object_set(size.get(), "caps", wanted.get(), nullptr);
    g_object_set(scale.get(), "add-borders", TRUE, nullptr);
    for (GstElement* element : {scale.get(), size.get()})
      gst_bin_add(GST_BIN(pipeline_.get()), element);
    isLinked = gst_element_link_many(source, scale.get(), size.get(), encoderBin_.get(), nullptr) == TRUE;
    sizeFilter_ = share(size.get());
  } else {
    sizeFilter_ = sizeFilterIn(encoderBin_.get());
    isLinked = gst_element_link(source, encoderBin_.get()) == TRUE;
  }
  return isLinked ? Result<void>() : fail("ERR_PIPELINE", "the encoder does not take raw video");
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

void EncoderPipeline::addProbes() {
  constexpr auto packets = static_cast<GstPadProbeType>(GST_PAD_PROBE_TYPE_BUFFER | GST_PAD_PROBE_TYPE_BUFFER_LIST);
  const ObjectPtr<GstPad> encoded = staticPad(encoder_.get(), "src");
  gst_pad_add_probe(staticPad(encoder_.get(), "sink").get(), GST_PAD_PROBE_TYPE_BUFFER, &encoderInputProbe, this,
                    nullptr);
  gst_pad_add_probe(encoded.get(), GST_PAD_PROBE_TYPE_BUFFER, &encoderOutputProbe, this, nullptr);
  gst_pad_add_probe(staticPad(encoderBin_.get(), "src").get(), packets, &outletProbe, this, nullptr);
}

Result<void> EncoderPipeline::start() {
  context_.slot.clear();
  context_.slot.setAwaited(true);
  context_.keyFrames.encoderStarts();
  GstStateChangeReturn change = gst_element_set_state(pipeline_.get(), GST_STATE_PLAYING);
  if (change != GST_STATE_CHANGE_FAILURE)
    change = gst_element_get_state(pipeline_.get(), nullptr, nullptr, kStartTimeout);
  if (change == GST_STATE_CHANGE_FAILURE || change == GST_STATE_CHANGE_ASYNC) {
    const std::string reason = watch_->firstError();
    return fail("ERR_PIPELINE", reason.empty() ? "encoder: the pipeline does not start" : reason);
  }
  return {};
}

void EncoderPipeline::retire() {
  retired_.store(true);
  publisher_->retire();
}

void EncoderPipeline::setBitrate(int bitrateKbps) {
  const std::scoped_lock lock(bitrateMutex_);
  bitrateKbps_ = bitrateKbps;
  applyBitrate();
}

void EncoderPipeline::setHalved(bool halved) {
  const std::scoped_lock lock(bitrateMutex_);
  isHalved_ = halved;
  applyBitrate();
}

void EncoderPipeline::noteRest(bool isResting) {
  if (isResting == isResting_ || encoderOptions_.restingShare == 1)
    return;
  const std::scoped_lock lock(bitrateMutex_);
  isResting_ = isResting;
  applyBitrate();
}

void EncoderPipeline::applyBitrate() {
  const double bitrateKbps = bitrateKbps_ * (isResting_ ? encoderOptions_.restingShare : 1) * (isHalved_ ? 2 : 1);
  const auto units = std::llround(bitrateKbps * encoderOptions_.bitrateUnitsPerKbps);
  gst_util_set_object_arg(G_OBJECT(encoder_.get()), encoderOptions_.bitrateProperty.c_str(),
                          std::to_string(units).c_str());
  if (encoderOptions_.bufferProperty.empty())
    return;
  const auto bufferKbits = static_cast<int64_t>(std::ceil(bitrateKbps * encoderOptions_.bufferSeconds));
  gst_util_set_object_arg(G_OBJECT(encoder_.get()), encoderOptions_.bufferProperty.c_str(),
                          std::to_string(bufferKbits).c_str());
}

void EncoderPipeline::requestKeyFrame(KeyFrameReason reason) {
  context_.keyFrames.ask(reason, context_.timeline->now());
  gst_pad_send_event(staticPad(encoder_.get(), "src").get(),
                     gst_video_event_new_upstream_force_key_unit(GST_CLOCK_TIME_NONE, TRUE, 0));
  // A key frame can only be made of a frame, and a picture at rest has few.
  context_.slot.setAwaited(true);
}

void EncoderPipeline::onFeedback(const VideoSender::Feedback& feedback) {
  if (feedback.wantsKeyFrame)
    requestKeyFrame(KeyFrameReason::pli);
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
    tracker_.timeFrom(context_.timeline->now());
    if (const auto opened = uplink_->open(publisher_->element()); !opened)
      context_.events(ErrorEvent{"encoder", "webrtcbin", opened.error().message});
  } else if (!retired_.load()) {
    context_.hub->releaseAll();
  }
}

}  // namespace nestri
