// SPDX-License-Identifier: Apache-2.0
// Takes video packets out of webrtcbin on the receiving thread, decrypts them and passes them to a VideoReceiver. Audio
// and data stay in webrtcbin.
#pragma once

#include "native/rtp/rtcp_pads.h"
#include "native/rtp/srtp_reader.h"
#include "pipeline.h"
#include "video_receiver.h"

#include <thread>

namespace nestri {

/// Must outlive the running of the pipeline that it is attached to.
class VideoTap {
 public:
  using OnPacket = std::function<void(const RtpPacket&)>;

  /// What `outlets` has for RTCP is not used. With `onAudio`, audio packets are taken out too.
  VideoTap(VideoTrack track, VideoReceiver::Outlets outlets, Meter& meter, OnPacket onAudio);

  /// Once both descriptions are set, and before the relay has the answer.
  Result<void> attach(GstElement* rtpbin);

  /// Any thread.
  auto use(const auto& work) {
    const std::scoped_lock lock(mutex_);
    return work(receiver_);
  }

 private:
  void skipQueue(GstPad* rtpIn);
  GstPadProbeReturn onEncrypted(GstBuffer* datagram);
  bool decrypt(Bytes datagram);
  bool deliver(Bytes packet);
  GstPadProbeReturn onRtp(GstBuffer* packet);

  std::mutex mutex_;
  RtcpPads rtcp_;
  VideoReceiver receiver_;
  const OnPacket onAudio_;
  ObjectPtr<GstPad> afterQueue_;
  /// The part of webrtcbin that receives; weak.
  GstElement* transport_ = nullptr;
  // Of the thread that reads the socket.
  std::optional<SrtpReader> srtp_;
  bool hasAskedForKey_ = false;
  std::atomic<bool> isDecrypting_{false};
  std::jthread ticker_;
};

}  // namespace nestri
