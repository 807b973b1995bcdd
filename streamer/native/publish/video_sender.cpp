// SPDX-License-Identifier: Apache-2.0
#include "video_sender.h"

#include "native/rtp/rtcp_types.h"
#include "native/rtp/transport_feedback.h"

#include <algorithm>
#include <utility>

namespace nestri {
namespace {

constexpr size_t kRtpTimestampAt = 4;
constexpr size_t kRtpSsrcAt = 8;
constexpr size_t kRtpExtensionsAt = 16;
/// The first two extensions.
constexpr size_t kCaptureTimeAt = kRtpExtensionsAt + 1;
constexpr size_t kTransportSeqAt = kCaptureTimeAt + 9;
/// Less than half of the sequence numbers, so that none is ambiguous.
constexpr size_t kMostKept = 30'000;
constexpr int64_t kMinResendIntervalNs = 5'000'000;
/// Block types of extended reports.
constexpr uint8_t kReferenceTimeBlock = 4;
constexpr uint32_t kDelayBlock = 5;

/// RFC 3550, 5.1, with extensions of the short form (RFC 8285, 4.2).
std::vector<uint8_t> rtpHeaderOf(const VideoStream& stream) {
  std::vector<uint8_t> header(kRtpExtensionsAt);
  header[0] = 0x90;
  header[1] = stream.payloadType;
  storeBe<4>(&header[kRtpSsrcAt], stream.ssrc);
  const auto extend = [&header](unsigned id, const std::string& value) {
    header.push_back(static_cast<uint8_t>(id << 4 | (value.size() - 1)));
    header.insert(header.end(), value.begin(), value.end());
  };
  extend(stream.extensions.absCaptureTime, std::string(8, 0));
  extend(stream.extensions.transportSeq, std::string(2, 0));
  // A playout delay of 0 to 0: the browser shows frames at once instead of smoothing them.
  extend(stream.extensions.playoutDelay, std::string(3, 0));
  extend(stream.extensions.mid, stream.mid);
  const size_t words = (header.size() - kRtpExtensionsAt + 3) / 4;
  header.resize(kRtpExtensionsAt + 4 * words);
  storeBe<4>(&header[kRtpExtensionsAt - 4], 0xBEDE0000 | words);
  return header;
}

}  // namespace

VideoSender::VideoSender(VideoStream stream, SrtpCipher cipher, Wire wire, Clock clock)
    : stream_(std::move(stream)), cipher_(std::move(cipher)), wire_(std::move(wire)), clock_(std::move(clock)),
      header_(rtpHeaderOf(stream_)), first_(stream_.firstSeq), unsent_(first_) {}

void VideoSender::beginFrame(Moment capturedAt) {
  storeBe<4>(&header_[kRtpTimestampAt], stream_.timestampAt(capturedAt.ns));
  storeBe<8>(&header_[kCaptureTimeAt], capturedAt.ntp);
}

void VideoSender::add(Bytes head, Bytes body, bool endsFrame) {
  const int64_t now = clock_();
  forgetOld(now);
  const uint64_t index = end();
  const size_t size = header_.size() + head.size() + body.size() + SrtpCipher::kTagBytes;
  if (size > sizeof(Packet::bytes))
    return;
  Packet& packet = kept_.emplace_back(Packet{now, std::nullopt, size});
  uint8_t* next = packet.bytes.data();
  for (const Bytes part : {Bytes(header_), head, body})
    next = std::ranges::copy(part, next).out;
  packet.bytes[1] |= endsFrame ? 0x80 : 0;
  storeBe<2>(&packet.bytes[2], index);
  // Only this stream is numbered for feedback, and a retransmission is the same bytes.
  storeBe<2>(&packet.bytes[kTransportSeqAt], index);
  if (!cipher_.protect({packet.bytes.data(), size}, header_.size(), index))
    return kept_.pop_back();
  payloadBytes_ += static_cast<uint32_t>(head.size() + body.size());
  if ((end() - unsent_) % kMostBatch == 0)
    flush();
}

void VideoSender::forgetOld(int64_t now) {
  for (; !kept_.empty() && (now - kept_.front().madeAt > kKeptNs || kept_.size() >= kMostKept); kept_.pop_front())
    ++first_;
  unsent_ = std::max(unsent_, first_);
}

void VideoSender::flush() {
  forgetOld(clock_());
  std::erase_if(resends_, [this](uint64_t index) { return index < first_; });
  while (hasQueue() && sendBatch()) {
  }
}

/// False = the rest has to wait.
bool VideoSender::sendBatch() {
  const int64_t now = clock_();
  const bool isResend = !resends_.empty();
  const size_t waiting = std::min<size_t>(isResend ? resends_.size() : end() - unsent_, kMostBatch);
  std::array<Bytes, kMostBatch> batch;
  size_t count = 0;
  for (double allowance = pacer_.allowance(now); count < waiting && allowance > 0; ++count) {
    const Packet& packet = kept_[(isResend ? resends_[count] : unsent_ + count) - first_];
    batch[count] = {packet.bytes.data(), packet.size};
    allowance -= static_cast<double>(packet.size);
  }
  const size_t taken = count == 0 ? 0 : wire_(std::span(batch).first(count));
  for (const Bytes datagram : std::span(batch).first(taken)) {
    pacer_.sent(datagram.size());
    if (isResend)
      resends_.pop_front();
    else
      meter_.sent(static_cast<uint16_t>(unsent_++), datagram.size(), true, now / 1000);
  }
  return taken == waiting;
}

/// RFC 4585, 6.2.1. A packet that never came is no replay to SRTP, so it needs no stream for retransmissions.
void VideoSender::resend(Bytes missing) {
  const int64_t now = clock_();
  // A request within half a round trip was on its way before the last retransmission could arrive.
  const int64_t holdNs = std::max(kMinResendIntervalNs, meter_.roundTripUs() * 1000 / 2);
  for (; missing.size() >= 4; missing = missing.subspan(4)) {
    uint16_t seq = loadBe16(missing.data());
    for (unsigned lost = 1U | loadBe16(&missing[2]) << 1; lost != 0; lost >>= 1, ++seq) {
      const uint64_t index = first_ + static_cast<uint16_t>(seq - first_);
      if ((lost & 1) == 0 || index >= unsent_ || resends_.size() >= kept_.size())
        continue;
      Packet& packet = kept_[index - first_];
      if ((packet.resentAt && now - *packet.resentAt < holdNs) || !meter_.mayResend(packet.size, now / 1000))
        continue;
      packet.resentAt = now;
      resends_.push_back(index);
    }
  }
  flush();
}

VideoSender::Feedback VideoSender::takeRtcp(Bytes compound) {
  Feedback feedback;
  while (compound.size() >= 4) {
    const size_t size = 4 + size_t{4} * loadBe16(&compound[2]);
    if (size > compound.size())
      break;
    const Bytes message = std::exchange(compound, compound.subspan(size)).first(size);
    if (size < 12)
      continue;
    const auto is = [&](RtcpType type, RtcpFormat format) {
      return message[1] == type && (message[0] & 0x1F) == format;
    };
    const bool isOurs = loadBe32(&message[8]) == stream_.ssrc;
    if (isOurs && is(rtcpTransportFeedback, rtcpNack))
      resend(message.subspan(12));
    if (is(rtcpTransportFeedback, rtcpArrivals))
      readTransportFeedback(message.subspan(12), meter_);
    if (message[1] == rtcpExtendedReport && message[8] == kReferenceTimeBlock && size >= 20)
      reference_ = {loadBe32(&message[4]), loadBe32(&message[14]), clock_()};
    feedback.wantsKeyFrame |= isOurs && is(rtcpPayloadFeedback, rtcpPli);
    // RFC 5104, 4.3.1: one that is repeated has the same number.
    for (size_t at = 12; is(rtcpPayloadFeedback, rtcpFir) && at + 8 <= size; at += 8)
      feedback.wantsKeyFrame |=
          loadBe32(&message[at]) == stream_.ssrc && std::exchange(lastFir_, message[at + 4]) != message[at + 4];
  }
  feedback.link = meter_.endFeedback(clock_() / 1000);
  return feedback;
}

/// RFC 3550, 6.4.1, and RFC 3611, 4.5.
std::vector<uint8_t> VideoSender::report(Moment now) const {
  std::vector<uint8_t> message{0x80, rtcpSenderReport, 0, 6};
  message.resize(reference_ ? 52 : 28);
  storeBe<4>(&message[4], stream_.ssrc);
  storeBe<8>(&message[8], now.ntp);
  storeBe<4>(&message[16], stream_.timestampAt(now.ns));
  storeBe<4>(&message[20], end() - stream_.firstSeq);
  storeBe<4>(&message[24], payloadBytes_);
  if (!reference_)
    return message;
  storeBe<4>(&message[28], 0x8000'0005 | rtcpExtendedReport << 16);
  storeBe<4>(&message[32], stream_.ssrc);
  storeBe<4>(&message[36], kDelayBlock << 24 | 3);
  storeBe<4>(&message[40], reference_->ssrc);
  storeBe<4>(&message[44], reference_->compactNtp);
  storeBe<4>(&message[48], (clock_() - reference_->receivedAt) / 1000 * 65536 / 1'000'000);
  return message;
}

}  // namespace nestri
