// SPDX-License-Identifier: Apache-2.0
// Access to unencrypted RTCP between webrtcbin's SRTP elements and its rtpbin, for a stream that bypasses rtpbin.
#pragma once

#include "native/base/gst_ptr.h"

#include <functional>
#include <utility>

namespace nestri {

/// Must outlive the running of the pipeline that it is attached to.
class RtcpPads {
 public:
  /// Once both descriptions are set. `onRtcp` runs on a streaming thread. False where no track was accepted.
  [[nodiscard]] bool attach(GstElement* rtpbin, std::function<void(Bytes compound)> onRtcp) {
    // All tracks are bundled into the first session.
    const ObjectPtr<GstPad> in = staticPad(rtpbin, "recv_rtcp_sink_0");
    out_ = peerOf(staticPad(rtpbin, "send_rtcp_src_0").get());
    if (!in || !out_)
      return false;
    onRtcp_ = std::move(onRtcp);
    const auto probe = [](GstPad*, GstPadProbeInfo* info, gpointer self) {
      withBytes(GST_PAD_PROBE_INFO_BUFFER(info), static_cast<RtcpPads*>(self)->onRtcp_);
      return GST_PAD_PROBE_OK;
    };
    gst_pad_add_probe(in.get(), GST_PAD_PROBE_TYPE_BUFFER, probe, this, nullptr);
    return true;
  }

  /// One thread at a time.
  void send(Bytes message) {
    // rtpbin says these before its own first report, which may come much later.
    if (!std::exchange(hasSent_, true)) {
      GstSegment segment;
      gst_segment_init(&segment, GST_FORMAT_TIME);
      const CapsPtr caps(gst_caps_new_empty_simple("application/x-rtcp"));
      gst_pad_send_event(out_.get(), gst_event_new_stream_start("reports"));
      gst_pad_send_event(out_.get(), gst_event_new_caps(caps.get()));
      gst_pad_send_event(out_.get(), gst_event_new_segment(&segment));
    }
    gst_pad_chain(out_.get(), gst_buffer_new_memdup(message.data(), message.size()));
  }

 private:
  std::function<void(Bytes)> onRtcp_;
  ObjectPtr<GstPad> out_;
  bool hasSent_ = false;
};

}  // namespace nestri
