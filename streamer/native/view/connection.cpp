// SPDX-License-Identifier: Apache-2.0
#include "connection.h"

#include "core/bytes.h"
#include "core/ice_agent.h"
#include "core/webrtc.h"

#include <gst/rtp/rtp.h>
#include <gst/video/video.h>

namespace nestri::view {
namespace {

/// Of the padding with which mediasoup probes a link: it is reported, and belongs to no track.
constexpr unsigned kProbeSsrc = 1234;
/// Sound is not sent again, only put in order.
constexpr unsigned kSoundPatienceMs = 20;
/// GStreamer asks for lost packets once between two reports (RFC 4585, 3.5), and reports less often where little comes.
constexpr guint64 kReportEvery = 20 * GST_MSECOND;
constexpr double kReportsOfBitsPerSecond = 5e6;
constexpr int64_t kAskEveryMs = 250;
constexpr double kNtpToUnixSeconds = 2'208'988'800;

/// Emits a signal of webrtcbin that answers by a promise, and waits.
Result<PromisePtr> ask(GstElement* webrtc, const char* signal, gpointer argument) {
  PromisePtr promise(gst_promise_new());
  g_signal_emit_by_name(webrtc, signal, argument, promise.get());
  if (std::string error = promiseError(promise.get()); !error.empty())
    return fail("ERR_WEBRTC", std::move(error));
  return promise;
}

void on(gpointer object, const char* signal, Connection* self, auto callback) {
  g_signal_connect(object, signal, G_CALLBACK(+callback), self);
}

/// webrtcbin answers without header extensions, and then does not report the arrivals by which the relay judges the
/// link.
void acceptExtensions(const GstSDPMessage* offer, GstSDPMessage* answer) {
  for (guint i = 0; i < std::min(gst_sdp_message_medias_len(offer), gst_sdp_message_medias_len(answer)); ++i) {
    auto* section = const_cast<GstSDPMedia*>(gst_sdp_message_get_media(answer, i));
    if (gst_sdp_media_get_attribute_val(section, "extmap") != nullptr)
      continue;
    const GstSDPMedia* offered = gst_sdp_message_get_media(offer, i);
    for (guint n = 0; const char* line = gst_sdp_media_get_attribute_val_n(offered, "extmap", n); ++n)
      gst_sdp_media_add_attribute(section, "extmap", line);
  }
}

BufferPtr frameOf(Bytes bytes, bool isKey) {
  BufferPtr frame(gst_buffer_new_memdup(bytes.data(), bytes.size()));
  if (!isKey)
    GST_BUFFER_FLAG_SET(frame.get(), GST_BUFFER_FLAG_DELTA_UNIT);
  return frame;
}

uint64_t backlogOf(GstWebRTCDataChannel* channel) {
  guint64 bytes = 0;
  if (channel != nullptr)
    g_object_get(channel, "buffered-amount", &bytes, nullptr);
  return bytes;
}

}  // namespace

Connection::Connection(Offer offer, Outlets outlets, Meter& meter)
    : offer_(std::move(offer)), outlets_(std::move(outlets)), meter_(meter) {}

Connection::~Connection() {
  pipeline_.stop();
}

Result<std::string> Connection::answer() {
  const auto parsed = pipeline_.parse("webrtcbin name=webrtc bundle-policy=max-bundle", [this](std::string error) {
    outlets_.events("network-error", std::move(error));
  });
  if (!parsed)
    return std::unexpected(parsed.error());
  webrtc_ = elementOf(pipeline_.get(), "webrtc");
  configureIce(webrtc_.get());
  for (const std::string& url : offer_.iceServers) {
    gboolean added = FALSE;
    if (url.starts_with("stun:"))
      g_object_set(webrtc_.get(), "stun-server", url.c_str(), nullptr);
    else
      g_signal_emit_by_name(webrtc_.get(), "add-turn-server", url.c_str(), &added);
  }
  listen();
  if (!pipeline_.play())
    return fail("ERR_WEBRTC", "webrtcbin does not start");

  GstSDPMessage* message = nullptr;
  if (gst_sdp_message_new_from_text(offer_.sdp.c_str(), &message) != GST_SDP_OK)
    return fail("ERR_WEBRTC", "the offer is not SDP");
  const SessionDescriptionPtr offer(gst_webrtc_session_description_new(GST_WEBRTC_SDP_TYPE_OFFER, message));
  if (const auto taken = ask(webrtc_.get(), "set-remote-description", offer.get()); !taken)
    return std::unexpected(taken.error());
  if (offer_.hasInput)
    openChannels();
  const auto made = ask(webrtc_.get(), "create-answer", nullptr);
  if (!made)
    return std::unexpected(made.error());
  GstWebRTCSessionDescription* raw = nullptr;
  gst_structure_get(gst_promise_get_reply(made->get()), "answer", GST_TYPE_WEBRTC_SESSION_DESCRIPTION, &raw, nullptr);
  const SessionDescriptionPtr answer(raw);
  if (!answer)
    return fail("ERR_WEBRTC", "webrtcbin gave no answer");
  acceptExtensions(offer->sdp, raw->sdp);
  if (const auto taken = ask(webrtc_.get(), "set-local-description", raw); !taken)
    return std::unexpected(taken.error());
  GstElement* session = nullptr;
  g_signal_emit_by_name(elementOf(webrtc_.get(), "rtpbin").get(), "get-session", 0U, &session);
  if (const ObjectPtr<GstElement> held{session})
    g_object_set(session, "rtcp-min-interval", kReportEvery, "bandwidth", kReportsOfBitsPerSecond, nullptr);
  return std::string(CharsPtr(gst_sdp_message_as_text(raw->sdp)).get());
}

void Connection::listen() {
  GstElement* webrtc = webrtc_.get();
  on(webrtc, "on-new-transceiver", this,
     [](GstElement*, GObject* transceiver, Connection*) { g_object_set(transceiver, "do-nack", TRUE, nullptr); });
  on(webrtc, "pad-added", this, [](GstElement*, GstPad* pad, Connection* self) { self->onTrack(pad); });
  on(webrtc, "on-ice-candidate", this,
     [](GstElement*, guint, const char* line, Connection* self) { self->outlets_.events("candidate", line); });
  on(webrtc, "notify::connection-state", this, [](GstElement* element, GParamSpec*, Connection* self) {
    self->outlets_.events("connection", connectionName(element));
  });
  on(elementOf(webrtc, "rtpbin").get(), "new-jitterbuffer", this,
     [](GstElement*, GstElement* buffer, guint, guint ssrc, Connection* self) { self->onBuffer(buffer, ssrc); });
}

void Connection::openChannels() {
  const auto open = [this](const char* label, const std::string& settings) {
    const StructurePtr options(gst_structure_new_from_string(("options,negotiated=true," + settings).c_str()));
    GstWebRTCDataChannel* raw = nullptr;
    g_signal_emit_by_name(webrtc_.get(), "create-data-channel", label, options.get(), &raw);
    return ChannelPtr(raw);
  };
  // As protocol/src/signaling.ts has them.
  input_ = open("input", "id=100,ordered=true");
  motion_ = open("motion", "id=101,ordered=false,max-packet-lifetime=50");
  if (input_)
    on(input_.get(), "on-open", this, [](GObject*, Connection* self) { self->outlets_.events("input-ready", ""); });
  if (offer_.echoStreamId >= 0)
    echo_ = open("echo", "id=" + std::to_string(offer_.echoStreamId));
  if (!echo_)
    return;
  on(echo_.get(), "on-message-data", this, [](GObject*, GBytes* bytes, Connection* self) {
    if (bytes != nullptr)
      self->outlets_.onMessage(
          {static_cast<const uint8_t*>(g_bytes_get_data(bytes, nullptr)), g_bytes_get_size(bytes)});
  });
}

void Connection::onBuffer(GstElement* jitterBuffer, unsigned ssrc) {
  if (ssrc == kProbeSsrc) {
    const auto drop = [](GstPad*, GstPadProbeInfo*, gpointer) { return GST_PAD_PROBE_DROP; };
    gst_pad_add_probe(staticPad(jitterBuffer, "sink").get(), GST_PAD_PROBE_TYPE_BUFFER, drop, nullptr, nullptr);
    return;
  }
  const bool isVideo = ssrc == offer_.videoSsrc;
  const std::scoped_lock lock(mutex_);
  // Games draw when they like: a packet is missing when a later one is there, not when it would be time for it.
  g_object_set(jitterBuffer, "latency", isVideo ? patienceMs_ : kSoundPatienceMs, "faststart-min-packets", 1U,
               "do-lost", TRUE, "do-retransmission", static_cast<gboolean>(isVideo), "rtx-next-seqnum", FALSE,
               "rtx-delay", 0, nullptr);
  if (isVideo)
    videoBuffer_ = share(jitterBuffer);
}

void Connection::onTrack(GstPad* pad) {
  GObject* transceiver = nullptr;
  g_object_get(pad, "transceiver", &transceiver, nullptr);
  GstWebRTCKind kind{};
  g_object_get(GObjectPtr<GObject>(transceiver).get(), "kind", &kind, nullptr);
  const bool isVideo = kind == GST_WEBRTC_KIND_VIDEO;
  std::string text =
      "rtpopusdepay name=opus ! opusdec plc=true ! audioconvert ! audio/x-raw,format=S16LE,rate=48000,channels=2";
  if (isVideo)
    text = offer_.depayloader.empty() ? "valve drop=true" : offer_.depayloader;
  GError* raw = nullptr;
  GstElement* bin =
      gst_parse_bin_from_description_full((text + kOutlet).c_str(), TRUE, nullptr, GST_PARSE_FLAG_FATAL_ERRORS, &raw);
  if (const ErrorPtr error{raw})
    return outlets_.events("network-error", error->message);
  if (isVideo) {
    const auto take = text.contains("alignment=nal") ? &Connection::onNalUnit : &Connection::onFrame;
    listenTo(bin, [this, take](SamplePtr sample) { (this->*take)(gst_sample_get_buffer(sample.get())); });
    const auto probe = [](GstPad*, GstPadProbeInfo* info, gpointer self) {
      static_cast<Connection*>(self)->onPacket(GST_PAD_PROBE_INFO_BUFFER(info));
      return GST_PAD_PROBE_OK;
    };
    gst_pad_add_probe(pad, GST_PAD_PROBE_TYPE_BUFFER, probe, this, nullptr);
    const std::scoped_lock lock(mutex_);
    videoPad_ = share(pad);
  } else {
    listenTo(bin, [this](SamplePtr sample) { withBytes(gst_sample_get_buffer(sample.get()), outlets_.onSound); });
    const auto probe = [](GstPad*, GstPadProbeInfo* info, gpointer self) {
      static_cast<Connection*>(self)->outlets_.onOpus(GST_PAD_PROBE_INFO_BUFFER(info));
      return GST_PAD_PROBE_OK;
    };
    gst_pad_add_probe(staticPad(elementOf(bin, "opus").get(), "src").get(), GST_PAD_PROBE_TYPE_BUFFER, probe, this,
                      nullptr);
  }
  gst_bin_add(GST_BIN(pipeline_.get()), bin);
  gst_element_sync_state_with_parent(bin);
  gst_pad_link(pad, staticPad(bin, "sink").get());
}

void Connection::onPacket(GstBuffer* packet) {
  GstRTPBuffer rtp = GST_RTP_BUFFER_INIT;
  if (gst_rtp_buffer_map(packet, GST_MAP_READ, &rtp) == FALSE)
    return;
  meter_.packets.pass();
  meter_.bytes += gst_rtp_buffer_get_payload_len(&rtp);
  if (const uint32_t timestamp = gst_rtp_buffer_get_timestamp(&rtp); timestamp != facts_.rtpTimestamp) {
    facts_ = {timestamp};
    av1_ = {};
    h264_ = {};
  }
  const uint16_t seq = gst_rtp_buffer_get_seq(&rtp);
  if (std::exchange(nextSeq_, static_cast<uint16_t>(seq + 1)).value_or(seq) != seq) {
    needsKeyFrame_ = true;
    brokenTimestamp_ = facts_.rtpTimestamp;
  }
  gpointer data = nullptr;
  guint size = 0;
  const auto id = static_cast<guint8>(offer_.captureTimeId);
  if (id > 0 && id < 15 && gst_rtp_buffer_get_extension_onebyte_header(&rtp, id, 0, &data, &size) && size >= 8) {
    const auto* ntp = static_cast<const uint8_t*>(data);
    facts_.capturedUnixMs = 1e3 * (loadBe32(ntp) - kNtpToUnixSeconds + loadBe32(ntp + 4) / 0x1p32);
  }
  if (offer_.depayloader.empty()) {
    const Bytes payload(static_cast<const uint8_t*>(gst_rtp_buffer_get_payload(&rtp)),
                        gst_rtp_buffer_get_payload_len(&rtp));
    if (const auto unit = av1_.take(payload, gst_rtp_buffer_get_marker(&rtp))) {
      onFrame(frameOf(unit->bytes, unit->isKeyFrame).get());
    }
  }
  gst_rtp_buffer_unmap(&rtp);
}

void Connection::onNalUnit(GstBuffer* nal) {
  withBytes(nal, [&](Bytes bytes) {
    if (const auto unit = h264_.take(bytes, GST_BUFFER_FLAG_IS_SET(nal, GST_BUFFER_FLAG_MARKER)))
      onFrame(frameOf(unit->bytes, unit->isKeyFrame).get());
  });
}

void Connection::onFrame(GstBuffer* frame) {
  if (isKeyFrame(frame) && facts_.rtpTimestamp != brokenTimestamp_)
    needsKeyFrame_ = false;
  needsKeyFrame_ = needsKeyFrame_ || !outlets_.onFrame(frame, facts_);
  if (needsKeyFrame_ && monotonicMs() - askedMs_ >= kAskEveryMs) {
    askedMs_ = monotonicMs();
    requestKeyFrame();
  }
}

void Connection::requestKeyFrame() {
  std::unique_lock lock(mutex_);
  const ObjectPtr<GstPad> pad = share(videoPad_.get());
  lock.unlock();
  if (pad)
    gst_pad_send_event(pad.get(), gst_video_event_new_upstream_force_key_unit(GST_CLOCK_TIME_NONE, FALSE, 0));
}

void Connection::setPatience(unsigned ms) {
  const std::scoped_lock lock(mutex_);
  patienceMs_ = ms;
  if (videoBuffer_)
    g_object_set(videoBuffer_.get(), "latency", ms, nullptr);
}

bool Connection::send(Channel channel, Bytes message) {
  GstWebRTCDataChannel* target = (channel == Channel::input ? input_ : motion_).get();
  if (target == nullptr)
    return false;
  GstWebRTCDataChannelState state{};
  g_object_get(target, "ready-state", &state, nullptr);
  // Motion that waits is worthless; the other channel has to take a whole clipboard.
  if (state != GST_WEBRTC_DATA_CHANNEL_STATE_OPEN ||
      backlogOf(target) > (channel == Channel::input ? 256U << 10 : 1024U))
    return false;
  return gst_webrtc_data_channel_send_data_full(target, BytesPtr(g_bytes_new(message.data(), message.size())).get(),
                                                nullptr);
}

Connection::Figures Connection::figures() {
  Figures figures{.inputBacklogBytes = backlogOf(input_.get())};
  const std::scoped_lock lock(mutex_);
  if (!videoBuffer_)
    return figures;
  GstStructure* raw = nullptr;
  g_object_get(videoBuffer_.get(), "stats", &raw, nullptr);
  const StructurePtr stats(raw);
  const auto read = [raw](const char* name) { return g_value_get_uint64(gst_structure_get_value(raw, name)); };
  figures.missedPackets = read("num-lost") + read("rtx-success-count");
  figures.jitterMs = static_cast<double>(read("avg-jitter")) / 1e6;
  return figures;
}

}  // namespace nestri::view
