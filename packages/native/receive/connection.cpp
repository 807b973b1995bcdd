// SPDX-License-Identifier: Apache-2.0
#include "connection.h"

#include "native/rtp/ice_agent.h"
#include "native/rtp/webrtc.h"

namespace nestri {
namespace {

/// Sound is not sent again, only put in order.
constexpr unsigned kAudioLatencyMs = 20;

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

/// webrtcbin answers without header extensions. Those of the picture are read by VideoReceiver.
void acceptExtensions(const GstSDPMessage* offer, GstSDPMessage* answer) {
  for (guint i = 0; i < std::min(gst_sdp_message_medias_len(offer), gst_sdp_message_medias_len(answer)); ++i) {
    auto* section = const_cast<GstSDPMedia*>(gst_sdp_message_get_media(answer, i));
    if (g_strcmp0(section->media, "video") != 0 || gst_sdp_media_get_attribute_val(section, "extmap") != nullptr)
      continue;
    const GstSDPMedia* offered = gst_sdp_message_get_media(offer, i);
    for (guint n = 0; const char* line = gst_sdp_media_get_attribute_val_n(offered, "extmap", n); ++n)
      gst_sdp_media_add_attribute(section, "extmap", line);
  }
}

BufferPtr frameOf(const Unit& unit) {
  BufferPtr frame(gst_buffer_new_memdup(unit.bytes.data(), unit.bytes.size()));
  if (!unit.isKeyFrame)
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
    : offer_(std::move(offer)), outlets_(std::move(outlets)),
      video_(offer_.video,
             {[this](const Unit& unit, FrameInfo info) { return outlets_.onFrame(frameOf(unit).get(), info); },
              outlets_.onSlices},
             meter, outlets_.onAudioPacket) {}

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
  configureIce(webrtc_.get(), /*checksConsent=*/true);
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
  if (const auto tapped = video_.attach(elementOf(webrtc_.get(), "rtpbin").get()); !tapped)
    return std::unexpected(tapped.error());
  return std::string(CharsPtr(gst_sdp_message_as_text(raw->sdp)).get());
}

void Connection::listen() {
  GstElement* webrtc = webrtc_.get();
  on(webrtc, "on-new-transceiver", this,
     [](GstElement*, GObject* transceiver, Connection*) { g_object_set(transceiver, "do-nack", TRUE, nullptr); });
  on(webrtc, "pad-added", this, [](GstElement*, GstPad* pad, Connection* self) { self->onSoundTrack(pad); });
  on(webrtc, "on-ice-candidate", this,
     [](GstElement*, guint, const char* line, Connection* self) { self->outlets_.events("candidate", line); });
  on(webrtc, "notify::connection-state", this, [](GstElement* element, GParamSpec*, Connection* self) {
    self->outlets_.events("connection", connectionName(element));
  });
  on(elementOf(webrtc, "rtpbin").get(), "new-jitterbuffer", this,
     [](GstElement*, GstElement* buffer, guint, guint, Connection*) {
       g_object_set(buffer, "latency", kAudioLatencyMs, "faststart-min-packets", 1U, "do-lost", TRUE,
                    "do-retransmission", FALSE, nullptr);
     });
}

void Connection::openChannels() {
  const auto open = [this](const char* label, const std::string& settings) {
    const StructurePtr options(gst_structure_new_from_string(("options,negotiated=true," + settings).c_str()));
    GstWebRTCDataChannel* raw = nullptr;
    g_signal_emit_by_name(webrtc_.get(), "create-data-channel", label, options.get(), &raw);
    return ChannelPtr(raw);
  };
  // As packages/protocol/src/messages/signaling.ts has them.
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

void Connection::onSoundTrack(GstPad* pad) {
  const int channels = offer_.isSurround ? 6 : 2;
  // GStreamer's default order for six channels is also SDL's. Without phase inversion, short frames lose stereo.
  const std::string text = "rtpopusdepay name=opus ! opusdec plc=true phase-inversion=true ! audioconvert ! "
                           "audio/x-raw,format=S16LE,rate=48000,channels=" +
                           std::to_string(channels);
  GError* raw = nullptr;
  GstElement* bin =
      gst_parse_bin_from_description_full((text + kOutlet).c_str(), TRUE, nullptr, GST_PARSE_FLAG_FATAL_ERRORS, &raw);
  if (const ErrorPtr error{raw})
    return outlets_.events("network-error", error->message);
  listenTo(bin, [this, channels](SamplePtr sample) {
    withBytes(gst_sample_get_buffer(sample.get()), [&](Bytes samples) { outlets_.onSound(samples, channels); });
  });
  const auto probe = [](GstPad*, GstPadProbeInfo* info, gpointer self) {
    static_cast<Connection*>(self)->outlets_.onOpus(GST_PAD_PROBE_INFO_BUFFER(info));
    return GST_PAD_PROBE_OK;
  };
  gst_pad_add_probe(staticPad(elementOf(bin, "opus").get(), "src").get(), GST_PAD_PROBE_TYPE_BUFFER, probe, this,
                    nullptr);
  gst_bin_add(GST_BIN(pipeline_.get()), bin);
  gst_element_sync_state_with_parent(bin);
  gst_pad_link(pad, staticPad(bin, "sink").get());
}

void Connection::requestKeyFrame() {
  video_.use([](VideoReceiver& receiver) { receiver.requestKeyFrame(); });
}

void Connection::setLossTimeout(unsigned ms) {
  video_.use([ms](VideoReceiver& receiver) { receiver.setLossTimeout(ms); });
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

Connection::Stats Connection::stats() {
  return {video_.use([](VideoReceiver& receiver) { return receiver.stats(); }), backlogOf(input_.get())};
}

}  // namespace nestri
