// SPDX-License-Identifier: Apache-2.0
// Connects a VideoSender to webrtcbin's transport: its SRTP key, its socket and its RTCP.
#pragma once

#include "common/timeline.h"
#include "native/base/error.h"
#include "native/rtp/rtcp_pads.h"
#include "video_sender.h"

#include <condition_variable>
#include <mutex>
#include <thread>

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

  /// Called on a streaming thread.
  using OnFeedback = std::function<void(const VideoSender::Feedback&)>;

  VideoUplink(VideoStream stream, const Timeline& timeline, OnFeedback onFeedback);
  ~VideoUplink() { close(); }

  /// When `webrtc` is connected. Later calls do nothing. On its thread.
  Result<void> open(GstElement* webrtc);
  /// Nobody waits any more. Any thread.
  void close();

  /// Waits for the connection, and until the socket has taken the part. True = the frame has left whole. On the video's
  /// streaming thread.
  bool send(const Part& part);
  /// Queues a part of the second rendition. Its thread has a low priority and must not hold the socket, so the pacer's
  /// thread encrypts and sends. `stop` ends the waits.
  bool sendSecond(const Part& part, const std::stop_token& stop);
  /// Waits until the first rendition has sent the frame of that capture time, or for `limit`.
  void awaitFirst(int64_t capturedAt, std::chrono::nanoseconds limit);

  [[nodiscard]] const VideoStream& stream() const { return stream_; }

 private:
  void onRtcp(Bytes compound);
  void drain();
  bool packetize(const Part& part, Rendition rendition);
  [[nodiscard]] bool hasAnyQueue() const {
    return sender_ && (sender_->hasQueue() || sender_->hasQueue(Rendition::second));
  }
  [[nodiscard]] VideoSender::Moment momentAt(int64_t ns) const { return {ns, timeline_.ntpAt(ns)}; }

  const VideoStream stream_;
  const Timeline& timeline_;
  const OnFeedback onFeedback_;
  RtcpPads rtcp_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<VideoSender> sender_;
  bool isClosed_ = false;
  int64_t nextReportAt_ = 0;
  /// Capture time of the first rendition's newest frame that has left.
  int64_t firstSentAt_ = -1;
  /// The second rendition has sent something since the last reports.
  bool owesSecondReport_ = false;
  std::condition_variable_any secondMayGo_;
  /// Sends what could not leave at once. It sleeps while frames are small.
  std::condition_variable queued_;
  std::jthread drainer_{[this] { drain(); }};
};

}  // namespace nestri
