// SPDX-License-Identifier: Apache-2.0
#include "video_receiver.h"

namespace nestri {
namespace {

/// Of the padding with which mediasoup probes a line: its arrival is reported, and it belongs to no track.
constexpr uint32_t kProbeSsrc = 1234;
/// As often as browsers, for which the relay's estimate is made.
constexpr unsigned kTicksPerArrivals = 2;
constexpr unsigned kTicksPerReport = 40;
constexpr int64_t kKeyFrameEveryMs = 250;
/// Slices that come closer together are decoded together: a decoder has threads for that.
constexpr int64_t kSlicesApartUs = 1000;
constexpr double kNtpToUnixSeconds = 2'208'988'800;

}  // namespace

VideoReceiver::VideoReceiver(VideoTrack track, Outlets outlets, Meter& meter)
    : track_(std::move(track)), outlets_(std::move(outlets)), meter_(meter),
      order_(std::bind_front(&VideoReceiver::onPacket, this)), reception_(track_.ssrc) {
  if (track_.codec == "H265")
    units_ = H265Units();
  else if (track_.codec == "AV1")
    units_ = Av1Units();
  else if (track_.codec == "VP8")
    units_ = Vp8Units();
  else if (track_.codec == "VP9")
    units_ = Vp9Units();
}

bool VideoReceiver::takes(uint32_t ssrc) const {
  return ssrc == track_.ssrc || ssrc == track_.resentSsrc || ssrc == kProbeSsrc;
}

bool VideoReceiver::takeRtp(Bytes bytes, int64_t nowUs) {
  auto packet = RtpPacket::read(bytes);
  if (!packet || !takes(packet->ssrc))
    return false;
  nowMs_ = nowUs / 1000;
  packetUs_ = nowUs;
  if (const Bytes number = packet->extension(track_.transportSeqId); number.size() >= 2)
    arrivals_.take(loadBe16(number.data()), nowUs);
  if (packet->ssrc == track_.ssrc) {
    reception_.take(*packet, nowUs);
    askFor(order_.take(*packet, nowMs_));
  } else if (packet->ssrc == track_.resentSsrc && packet->payload.size() >= 2) {
    packet->seq = loadBe16(packet->payload.data());
    packet->payload = packet->payload.subspan(2);
    order_.takeResent(*packet);
  }
  return true;
}

void VideoReceiver::takeRtcp(Bytes compound, int64_t nowUs) {
  // At once: until the relay knows the round trip, it sends a packet again only every 100 ms.
  if (reception_.takeRtcp(compound, nowUs) && reception_.hasBegun()) {
    outlets_.sendRtcp(reception_.report(nowUs));
    ticks_ %= kTicksPerArrivals;
  }
}

void VideoReceiver::tick(int64_t nowUs) {
  nowMs_ = nowUs / 1000;
  // Games draw when they like: a packet is missing when a later one is there, not when it would be time for it.
  order_.giveUp(nowMs_ - lossTimeoutMs_);
  askFor(order_.missing(nowMs_ - kTickMs / 2));
  if (++ticks_ % kTicksPerArrivals == 0) {
    for (Rtcp report; !(report = arrivals_.report(track_.ssrc)).empty();)
      outlets_.sendRtcp(report);
  }
  if (ticks_ % kTicksPerReport == 0 && reception_.hasBegun())
    outlets_.sendRtcp(reception_.report(nowUs));
}

void VideoReceiver::requestKeyFrame() {
  if (reception_.hasBegun())
    outlets_.sendRtcp(pictureLoss(track_.ssrc));
}

void VideoReceiver::askFor(std::span<const uint16_t> missing) {
  if (!missing.empty())
    outlets_.sendRtcp(negativeAck(track_.ssrc, missing));
}

void VideoReceiver::onPacket(const RtpPacket& packet, bool isAfterGap) {
  meter_.packets.pass();
  meter_.bytes += packet.payload.size();
  needsKeyFrame_ |= isAfterGap;
  if (packet.timestamp != info_.rtpTimestamp) {
    info_ = {packet.timestamp};
    isFrameBroken_ = false;
    firstSliceUs_.reset();
    std::visit([](auto& units) { units = {}; }, units_);
  } else {
    isFrameBroken_ |= isAfterGap;
  }
  if (const Bytes ntp = packet.extension(track_.captureTimeId); ntp.size() >= 8)
    info_.capturedUnixMs = 1e3 * (loadBe32(&ntp[0]) - kNtpToUnixSeconds + loadBe32(&ntp[4]) / 0x1p32);
  if (packet.payload.empty())
    return;
  if (const auto unit = std::visit([&](auto& units) { return units.take(packet.payload, packet.isLast); }, units_))
    onUnit(*unit);
  else if (const auto* h264 = std::get_if<H264Units>(&units_))
    onSlices(h264->slices());
  // Not within a frame: it may be the one.
  if (packet.isLast && needsKeyFrame_ && nowMs_ >= nextKeyFrameMs_) {
    nextKeyFrameMs_ = nowMs_ + kKeyFrameEveryMs;
    requestKeyFrame();
  }
}

void VideoReceiver::onSlices(Bytes slices) {
  if (slices.empty() || needsKeyFrame_)
    return;
  firstSliceUs_ = firstSliceUs_.value_or(packetUs_);
  if (areSlicesApart_)
    outlets_.onSlices(slices, info_);
}

void VideoReceiver::onUnit(const Unit& unit) {
  areSlicesApart_ = firstSliceUs_ && packetUs_ - *firstSliceUs_ >= kSlicesApartUs;
  if (unit.isKeyFrame && !isFrameBroken_)
    needsKeyFrame_ = false;
  needsKeyFrame_ = needsKeyFrame_ || !outlets_.onFrame(unit, info_);
}

}  // namespace nestri
