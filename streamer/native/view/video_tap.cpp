// SPDX-License-Identifier: Apache-2.0
#include "video_tap.h"

namespace nestri::view {
namespace {

int64_t monotonicUs() {
  return monotonicNs() / 1000;
}

ObjectPtr<GstPad> peerOf(const ObjectPtr<GstPad>& pad) {
  return ObjectPtr<GstPad>(pad ? gst_pad_get_peer(pad.get()) : nullptr);
}

template <GstPadProbeReturn (VideoTap::*onBuffer)(GstBuffer*)>
void watchBuffers(GstPad* pad, VideoTap* tap) {
  const auto probe = [](GstPad*, GstPadProbeInfo* info, gpointer self) {
    return (static_cast<VideoTap*>(self)->*onBuffer)(GST_PAD_PROBE_INFO_BUFFER(info));
  };
  gst_pad_add_probe(pad, GST_PAD_PROBE_TYPE_BUFFER, probe, tap, nullptr);
}

}  // namespace

VideoTap::VideoTap(VideoTrack track, VideoReceiver::Outlets outlets, Meter& meter)
    : receiver_(std::move(track), {outlets.onFrame, outlets.onSlices, std::bind_front(&VideoTap::sendRtcp, this)},
                meter) {}

Result<void> VideoTap::attach(GstElement* rtpbin) {
  // All tracks are bundled into the first session.
  const ObjectPtr<GstPad> rtpIn = staticPad(rtpbin, "recv_rtp_sink_0");
  const ObjectPtr<GstPad> rtcpIn = staticPad(rtpbin, "recv_rtcp_sink_0");
  rtcpOut_ = peerOf(staticPad(rtpbin, "send_rtcp_src_0"));
  if (!rtpIn || !rtcpIn || !rtcpOut_)
    return fail("ERR_WEBRTC", "webrtcbin has accepted no track of the offer");
  skipQueue(rtpIn.get());
  watchBuffers<&VideoTap::onRtp>(rtpIn.get(), this);
  watchBuffers<&VideoTap::onRtcp>(rtcpIn.get(), this);
  ticker_ = std::jthread([this](const std::stop_token& stop) {
    pthread_setname_np(pthread_self(), "reports");
    for (; !stop.stop_requested(); std::this_thread::sleep_for(std::chrono::milliseconds(VideoReceiver::kTickMs)))
      use([](VideoReceiver& receiver) { receiver.tick(monotonicUs()); });
  });
  return {};
}

/// webrtcbin has a queue behind the socket for what comes before the keys. Afterwards it only costs a change of threads
/// for each packet. A GStreamer that has none there works as well.
void VideoTap::skipQueue(GstPad* rtpIn) {
  const ObjectPtr<GstElement> bin(gst_pad_get_parent_element(peerOf(share(rtpIn)).get()));
  if (!GST_IS_BIN(bin.get()))
    return;
  const CPtr<GstIterator, &gst_iterator_free> queues(
      gst_bin_iterate_all_by_element_factory_name(GST_BIN(bin.get()), "queue"));
  GValue item = G_VALUE_INIT;
  if (gst_iterator_next(queues.get(), &item) != GST_ITERATOR_OK)
    return;
  auto* queue = GST_ELEMENT(g_value_get_object(&item));
  afterQueue_ = peerOf(staticPad(queue, "src"));
  if (afterQueue_)
    watchBuffers<&VideoTap::onEncrypted>(staticPad(queue, "sink").get(), this);
  g_value_unset(&item);
}

GstPadProbeReturn VideoTap::onEncrypted(GstBuffer* datagram) {
  // RFC 7983, 7.
  uint8_t first = 0;
  if (!isDecrypting_ || gst_buffer_extract(datagram, 0, &first, 1) != 1 || first >> 6 != 2)
    return GST_PAD_PROBE_OK;
  gst_pad_chain(afterQueue_.get(), datagram);
  return GST_PAD_PROBE_HANDLED;
}

GstPadProbeReturn VideoTap::onRtp(GstBuffer* packet) {
  isDecrypting_ = true;
  bool isTaken = false;
  withBytes(packet, [&](Bytes bytes) {
    isTaken = use([bytes](VideoReceiver& receiver) { return receiver.takeRtp(bytes, monotonicUs()); });
  });
  return isTaken ? GST_PAD_PROBE_DROP : GST_PAD_PROBE_OK;
}

GstPadProbeReturn VideoTap::onRtcp(GstBuffer* packet) {
  withBytes(packet, [this](Bytes bytes) {
    use([bytes](VideoReceiver& receiver) { receiver.takeRtcp(bytes, monotonicUs()); });
  });
  return GST_PAD_PROBE_OK;
}

void VideoTap::sendRtcp(Bytes message) {
  GstPad* pad = rtcpOut_.get();
  // rtpbin says these before its own first report, which may come much later.
  if (!std::exchange(hasSentRtcp_, true)) {
    GstSegment segment;
    gst_segment_init(&segment, GST_FORMAT_TIME);
    gst_pad_send_event(pad, gst_event_new_stream_start("reports"));
    gst_pad_send_event(pad, gst_event_new_caps(CapsPtr(gst_caps_new_empty_simple("application/x-rtcp")).get()));
    gst_pad_send_event(pad, gst_event_new_segment(&segment));
  }
  gst_pad_chain(pad, gst_buffer_new_memdup(message.data(), message.size()));
}

}  // namespace nestri::view
