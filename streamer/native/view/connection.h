// SPDX-License-Identifier: Apache-2.0
// One WebRTC connection to a relay: answers its offer, hands on whole frames and sound, and carries input. Packets that
// come in order never wait; only a gap is waited for, while its packets are sent again.
#pragma once

#include "av1_units.h"
#include "events.h"
#include "h264_units.h"
#include "input_sender.h"
#include "meter.h"
#include "pipeline.h"

#include <gst/webrtc/webrtc.h>

namespace nestri::view {

struct Offer {
  std::string sdp;
  /// gst-launch text from RTP to whole frames, or to NAL units of H.264; empty for AV1.
  std::string depayloader;
  /// URLs as webrtcbin takes them.
  std::vector<std::string> iceServers;
  unsigned videoSsrc = 0;
  bool hasInput = false;
  /// -1 = there is none.
  int echoStreamId = -1;
  int captureTimeId = -1;
};

class Connection {
 public:
  /// Called on streaming threads.
  struct Outlets {
    Events events;
    /// A frame that can be decoded after those before it. False = it was of no use, and a key frame is wanted.
    std::function<bool(GstBuffer*, FrameFacts)> onFrame;
    std::function<void(GstBuffer*)> onOpus;
    /// 48 kHz, stereo, 16 bits.
    std::function<void(Bytes)> onSound;
    /// What comes on the room's echo channel.
    std::function<void(Bytes)> onMessage;
  };
  struct Figures {
    uint64_t missedPackets = 0;
    uint64_t inputBacklogBytes = 0;
    double jitterMs = 0;
  };

  Connection(Offer offer, Outlets outlets, Meter& meter);
  ~Connection();

  /// Connects; the result is the answer. Blocks.
  Result<std::string> answer();
  /// How long a gap in the picture's packets is waited for.
  void setPatience(unsigned ms);
  void requestKeyFrame();
  /// False = the channel is not open, or full.
  bool send(Channel channel, Bytes message);
  Figures figures();

 private:
  using ChannelPtr = GObjectPtr<GstWebRTCDataChannel>;

  void listen();
  void openChannels();
  void onBuffer(GstElement* jitterBuffer, unsigned ssrc);
  void onTrack(GstPad* pad);
  void onPacket(GstBuffer* packet);
  void onNalUnit(GstBuffer* unit);
  void onFrame(GstBuffer* frame);

  const Offer offer_;
  const Outlets outlets_;
  Meter& meter_;
  Pipeline pipeline_;
  ObjectPtr<GstElement> webrtc_;
  ChannelPtr input_, motion_, echo_;

  std::mutex mutex_;
  ObjectPtr<GstElement> videoBuffer_;
  ObjectPtr<GstPad> videoPad_;
  unsigned patienceMs_ = 0;

  // Of the picture's streaming thread.
  std::optional<uint16_t> nextSeq_;
  std::optional<uint32_t> brokenTimestamp_;
  FrameFacts facts_;
  bool needsKeyFrame_ = true;
  int64_t askedMs_ = 0;
  Av1Units av1_;
  H264Units h264_;
};

}  // namespace nestri::view
