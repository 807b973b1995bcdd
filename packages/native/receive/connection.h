// SPDX-License-Identifier: Apache-2.0
// One WebRTC connection to a relay: answers its offer, delivers complete frames and audio, and sends input.
#pragma once

#include "events.h"
#include "native/input/input_sender.h"
#include "video_tap.h"

#include <gst/webrtc/webrtc.h>

namespace nestri {

struct Offer {
  std::string sdp;
  /// URLs as webrtcbin takes them.
  std::vector<std::string> iceServers;
  VideoTrack video;
  bool hasInput = false;
  /// Whether the sound is 5.1.
  bool isSurround = false;
  /// -1 = there is none.
  int echoStreamId = -1;
};

class Connection {
 public:
  /// Called on streaming threads.
  struct Outlets {
    Events events;
    /// A frame that can be decoded after those before it. False = it was of no use, and a key frame is wanted.
    std::function<bool(GstBuffer*, FrameInfo)> onFrame;
    /// The beginning of such a frame, while the rest is on its way.
    std::function<void(Bytes, FrameInfo)> onSlices;
    std::function<void(GstBuffer*)> onOpus;
    /// 48 kHz, 16 bits, stereo or 5.1.
    std::function<void(Bytes, int channels)> onSound;
    /// What comes on the room's echo channel.
    std::function<void(Bytes)> onMessage;
    /// If set, it gets audio packets as they arrive. Nothing is buffered or decoded for `onOpus` and `onSound` then.
    VideoTap::OnPacket onAudioPacket;
  };
  struct Stats {
    VideoReceiver::Stats video;
    uint64_t inputBacklogBytes = 0;
  };

  Connection(Offer offer, Outlets outlets, Meter& meter);
  ~Connection();

  /// Connects; the result is the answer. Blocks.
  Result<std::string> answer();
  /// How long a gap in the picture's packets is waited for.
  void setLossTimeout(unsigned ms);
  void requestKeyFrame();
  /// False = the channel is not open, or full.
  bool send(Channel channel, Bytes message);
  Stats stats();

 private:
  using ChannelPtr = GObjectPtr<GstWebRTCDataChannel>;

  void listen();
  void openChannels();
  void onSoundTrack(GstPad* pad);

  const Offer offer_;
  const Outlets outlets_;
  VideoTap video_;
  Pipeline pipeline_;
  ObjectPtr<GstElement> webrtc_;
  ChannelPtr input_, motion_, echo_;
};

}  // namespace nestri
