// SPDX-License-Identifier: Apache-2.0
#include "video_uplink.h"

#include "native/base/monotonic.h"
#include "native/rtp/h264_payloads.h"
#include "native/rtp/rtp_packet.h"

#include <nice/agent.h>

namespace nestri {
namespace {

constexpr int64_t kReportIntervalNs = 1'000'000'000;
constexpr std::chrono::microseconds kDrainInterval{500};

VideoSender::Wire wireOf(GstElement* nicesink) {
  NiceAgent* raw = nullptr;
  guint stream = 0;
  guint component = 0;
  g_object_get(nicesink, "agent", &raw, "stream", &stream, "component", &component, nullptr);
  return
      [agent = std::shared_ptr<NiceAgent>(raw, g_object_unref), stream, component](std::span<const Bytes> datagrams) {
        std::array<GOutputVector, VideoSender::kMostBatch> parts{};
        std::array<NiceOutputMessage, VideoSender::kMostBatch> messages{};
        for (size_t i = 0; i < datagrams.size(); ++i) {
          parts[i] = {datagrams[i].data(), datagrams[i].size()};
          messages[i] = {&parts[i], 1};
        }
        GError* rawError = nullptr;
        const gint taken = nice_agent_send_messages_nonblocking(
            agent.get(), stream, component, messages.data(), static_cast<guint>(datagrams.size()), nullptr, &rawError);
        const ErrorPtr error(rawError);
        if (taken >= 0)
          return static_cast<size_t>(taken);
        // Only a full socket is worth waiting for. After other errors the packets count as lost.
        return g_error_matches(error.get(), G_IO_ERROR, G_IO_ERROR_WOULD_BLOCK) != FALSE ? 0 : datagrams.size();
      };
}

}  // namespace

VideoUplink::VideoUplink(VideoStream stream, const Timeline& timeline, OnFeedback onFeedback)
    : stream_(std::move(stream)), timeline_(timeline), onFeedback_(std::move(onFeedback)) {}

Result<void> VideoUplink::open(GstElement* webrtc) {
  const std::scoped_lock lock(mutex_);
  if (sender_ || isClosed_)
    return {};
  const ObjectPtr<GstElement> socket = elementMadeBy(webrtc, "nicesink");
  const ObjectPtr<GstElement> rtpbin = elementMadeBy(webrtc, "rtpbin");
  if (!socket || !rtpbin || !rtcp_.attach(rtpbin.get(), std::bind_front(&VideoUplink::onRtcp, this)))
    return fail("ERR_WEBRTC", "it has no connection for media");
  auto cipher = SrtpCipher::forSending(webrtc);
  if (!cipher)
    return fail("ERR_WEBRTC", "it negotiated no key for SRTP_AES128_CM_SHA1_80, the profile used for video");
  sender_.emplace(stream_, std::move(*cipher), wireOf(socket.get()), monotonicNs);
  secondMayGo_.notify_all();
  changed_.notify_all();
  return {};
}

void VideoUplink::close() {
  const std::scoped_lock lock(mutex_);
  isClosed_ = true;
  sender_.reset();
  secondMayGo_.notify_all();
  changed_.notify_all();
  queued_.notify_all();
}

void VideoUplink::drain() {
  pthread_setname_np(pthread_self(), "pacer");
  std::unique_lock lock(mutex_);
  while (true) {
    queued_.wait(lock, [this] { return isClosed_ || hasAnyQueue(); });
    if (isClosed_)
      return;
    sender_->flush();
    sender_->flushSecond();
    if (!sender_->hasQueue())
      changed_.notify_all();
    if (!sender_->hasQueue(Rendition::second))
      secondMayGo_.notify_all();
    if (hasAnyQueue())
      queued_.wait_for(lock, kDrainInterval, [this] { return isClosed_; });
  }
}

/// True = the part ends its frame.
bool VideoUplink::packetize(const Part& part, Rendition rendition) {
  if (part.beginsFrame)
    sender_->beginFrame(momentAt(part.capturedAt), rendition);
  bool isWhole = false;
  const auto add = [&](Bytes head, Bytes body, bool endsFrame) {
    sender_->add(head, body, isWhole = endsFrame, rendition);
  };
  for (GstBuffer* buffer : part.buffers) {
    withBytes(buffer, [&](Bytes bytes) {
      if (!part.arePackets) {
        cutH264(bytes, VideoSender::kMostPayloadBytes,
                [&](Bytes head, Bytes body, bool isLast) { add(head, body, isLast && part.endsFrame); });
      } else if (const auto packet = RtpPacket::read(bytes)) {
        add({}, packet->payload, packet->isLast);
      }
    });
  }
  return isWhole;
}

bool VideoUplink::send(const Part& part) {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return sender_ || isClosed_; });
  if (isClosed_)
    return false;
  const bool isWhole = packetize(part, Rendition::first);
  sender_->flush();
  if (sender_->hasQueue()) {
    // Meanwhile newer frames replace each other before the encoder.
    queued_.notify_all();
    changed_.wait(lock, [this] { return isClosed_ || !sender_->hasQueue(); });
    if (isClosed_)
      return false;
  }
  if (!isWhole)
    return false;
  firstSentAt_ = part.capturedAt;
  secondMayGo_.notify_all();
  if (part.capturedAt < nextReportAt_)
    return true;
  // Even a picture at rest is repeated twice a second, so reports need no timer.
  nextReportAt_ = part.capturedAt + kReportIntervalNs;
  const auto report = sender_->report(momentAt(timeline_.now()));
  std::vector<uint8_t> secondReport;
  if (std::exchange(owesSecondReport_, false))
    secondReport = sender_->report(momentAt(timeline_.now()), Rendition::second);
  lock.unlock();
  rtcp_.send(report);
  if (!secondReport.empty())
    rtcp_.send(secondReport);
  return true;
}

bool VideoUplink::sendSecond(const Part& part, const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  // Waiting for the previous frame, not for this one, saves a wake-up per frame.
  const auto isFree = [&] {
    return isClosed_ || (sender_ && !(part.beginsFrame && sender_->hasQueue(Rendition::second)));
  };
  if (!secondMayGo_.wait(lock, stop, isFree) || stop.stop_requested() || isClosed_)
    return false;
  const bool isWhole = packetize(part, Rendition::second);
  owesSecondReport_ = true;
  lock.unlock();
  if (isWhole)
    queued_.notify_all();
  return isWhole;
}

void VideoUplink::awaitFirst(int64_t capturedAt, std::chrono::nanoseconds limit) {
  std::unique_lock lock(mutex_);
  secondMayGo_.wait_for(lock, limit, [&] { return isClosed_ || firstSentAt_ >= capturedAt; });
}

void VideoUplink::onRtcp(Bytes compound) {
  std::unique_lock lock(mutex_);
  if (!sender_)
    return;
  const VideoSender::Feedback feedback = sender_->takeRtcp(compound);
  if (hasAnyQueue())
    queued_.notify_all();
  if (!sender_->hasQueue())
    changed_.notify_all();
  lock.unlock();
  onFeedback_(feedback);
}

}  // namespace nestri
