// SPDX-License-Identifier: Apache-2.0
// Connects a VideoSender to webrtcbin's transport: its SRTP key, its socket and its RTCP.
#pragma once

#include "common/timeline.h"
#include "native/base/error.h"
#include "native/rtp/rtcp_pads.h"
#include "video_sender.h"

#include <condition_variable>
#include <mutex>

namespace nestri {

/// Must outlive the running of webrtcbin.
class VideoUplink {
 public:
  /// A frame or a part of one.
  struct Part {
    std::span<GstBuffer* const> buffers;
    /// Of a payloader, whose headers are replaced. Otherwise they are a byte stream of H.264.
    bool arePackets;
    bool beginsFrame;
    /// Of a byte stream; packets say it themselves.
    bool endsFrame;
    int64_t capturedAt;
  };

  /// `onPictureLoss`: the relay asks for a key frame. On a streaming thread.
  VideoUplink(VideoStream stream, const Timeline& timeline, std::function<void()> onPictureLoss);

  /// When `webrtc` is connected. Later calls do nothing. On its thread.
  Result<void> open(GstElement* webrtc);
  /// Nobody waits any more. Any thread.
  void close();

  /// Waits for the connection. True = the frame has left whole. On the video's streaming thread.
  bool send(const Part& part);

  [[nodiscard]] const VideoStream& stream() const { return stream_; }

 private:
  void onRtcp(Bytes compound);
  [[nodiscard]] VideoSender::Moment momentAt(int64_t ns) const { return {ns, timeline_.ntpAt(ns)}; }

  const VideoStream stream_;
  const Timeline& timeline_;
  const std::function<void()> onPictureLoss_;
  RtcpPads rtcp_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<VideoSender> sender_;
  bool isClosed_ = false;
  int64_t nextReportAt_ = 0;
};

}  // namespace nestri
