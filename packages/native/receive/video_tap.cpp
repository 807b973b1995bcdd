// SPDX-License-Identifier: Apache-2.0
#include "video_tap.h"

namespace nestri {
namespace {

int64_t monotonicUs() {
  return monotonicNs() / 1000;
}

template <GstPadProbeReturn (VideoTap::*onBuffer)(GstBuffer*)>
void watchBuffers(GstPad* pad, VideoTap* tap) {
  const auto probe = [](GstPad*, GstPadProbeInfo* info, gpointer self) {
    return (static_cast<VideoTap*>(self)->*onBuffer)(GST_PAD_PROBE_INFO_BUFFER(info));
  };
  gst_pad_add_probe(pad, GST_PAD_PROBE_TYPE_BUFFER, probe, tap, nullptr);
}

}  // namespace

VideoTap::VideoTap(VideoTrack track, VideoReceiver::Outlets outlets, Meter& meter, OnPacket onAudio)
    : receiver_(std::move(track), {outlets.onFrame, outlets.onSlices, std::bind_front(&RtcpPads::send, &rtcp_)}, meter),
      onAudio_(std::move(onAudio)) {}

Result<void> VideoTap::attach(GstElement* rtpbin) {
  // All tracks are bundled into the first session.
  const ObjectPtr<GstPad> rtpIn = staticPad(rtpbin, "recv_rtp_sink_0");
  const auto onRtcp = [this](Bytes bytes) {
    use([bytes](VideoReceiver& receiver) { receiver.takeRtcp(bytes, monotonicUs()); });
  };
  if (!rtpIn || !rtcp_.attach(rtpbin, onRtcp))
    return fail("ERR_WEBRTC", "webrtcbin has accepted no track of the offer");
  skipQueue(rtpIn.get());
  watchBuffers<&VideoTap::onRtp>(rtpIn.get(), this);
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
  const ObjectPtr<GstElement> bin(gst_pad_get_parent_element(peerOf(rtpIn).get()));
  const ObjectPtr<GstElement> queue = GST_IS_BIN(bin.get()) ? elementMadeBy(bin.get(), "queue") : nullptr;
  if (!queue)
    return;
  transport_ = bin.get();
  afterQueue_ = peerOf(staticPad(queue.get(), "src").get());
  if (afterQueue_)
    watchBuffers<&VideoTap::onEncrypted>(staticPad(queue.get(), "sink").get(), this);
}

GstPadProbeReturn VideoTap::onEncrypted(GstBuffer* datagram) {
  // RFC 7983, 7.
  uint8_t first = 0;
  if (!isDecrypting_ || gst_buffer_extract(datagram, 0, &first, 1) != 1 || first >> 6 != 2)
    return GST_PAD_PROBE_OK;
  bool isTaken = false;
  withBytes(datagram, [&](Bytes bytes) { isTaken = decrypt(bytes); });
  if (isTaken)
    return GST_PAD_PROBE_DROP;
  gst_pad_chain(afterQueue_.get(), datagram);
  return GST_PAD_PROBE_HANDLED;
}

/// False = it is left to webrtcbin.
bool VideoTap::decrypt(Bytes datagram) {
  if (!std::exchange(hasAskedForKey_, true)) {
    if (auto cipher = SrtpCipher::forReceiving(transport_))
      srtp_.emplace(std::move(*cipher));
  }
  // RFC 5761, 4: RTCP has the types 192 to 223.
  if (!srtp_ || datagram.size() < 12 || datagram[1] >> 5 == 6 || !(onAudio_ || receiver_.takes(loadBe32(&datagram[8]))))
    return false;
  deliver(srtp_->read(datagram));
  return true;
}

/// False = it is left to webrtcbin.
bool VideoTap::deliver(Bytes packet) {
  const bool isVideo = use([packet](VideoReceiver& receiver) { return receiver.takeRtp(packet, monotonicUs()); });
  if (isVideo || !onAudio_)
    return isVideo;
  if (const auto audio = RtpPacket::read(packet))
    onAudio_(*audio);
  return true;
}

GstPadProbeReturn VideoTap::onRtp(GstBuffer* packet) {
  isDecrypting_ = true;
  bool isTaken = false;
  withBytes(packet, [&](Bytes bytes) { isTaken = deliver(bytes); });
  return isTaken ? GST_PAD_PROBE_DROP : GST_PAD_PROBE_OK;
}

}  // namespace nestri
