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
/// The first rendition waits for at most so many packets of the second.
constexpr size_t kSecondBatch = 8;
/// The part of the pacer's burst that the second rendition leaves for the first one's next frame.
constexpr double kReservedBytes = Pacer::kBurstBytes * 3 / 4;
/// Block types of extended reports.
constexpr uint8_t kReferenceTimeBlock = 4;
constexpr uint32_t kDelayBlock = 5;

/// RFC 3550, 5.1, with extensions of the short form (RFC 8285, 4.2).
std::vector<uint8_t> rtpHeaderOf(const VideoStream& stream, uint32_t ssrc) {
  std::vector<uint8_t> header(kRtpExtensionsAt);
  header[0] = 0x90;
  header[1] = stream.payloadType;
  storeBe<4>(&header[kRtpSsrcAt], ssrc);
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

bool isRtcp(Bytes message, RtcpType type, RtcpFormat format) {
  return message[1] == type && (message[0] & 0x1F) == format;
}

}  // namespace

VideoSender::Track::Track(const VideoStream& stream, uint32_t trackSsrc)
    : ssrc(trackSsrc), header(rtpHeaderOf(stream, ssrc)), oldest(stream.firstSeq), unsent(oldest) {}

void VideoSender::Track::forgetOld(int64_t now) {
  for (; !kept.empty() && (now - kept.front().madeAt > kKeptNs || kept.size() >= kMostKept); kept.pop_front())
    ++oldest;
  unsent = std::max(unsent, oldest);
  std::erase_if(resends, [this](uint64_t index) { return index < oldest; });
}

VideoSender::VideoSender(VideoStream stream, SrtpCipher cipher, Wire wire, Clock clock)
    : stream_(std::move(stream)), cipher_(std::move(cipher)), wire_(std::move(wire)), clock_(std::move(clock)),
      first_(stream_, stream_.ssrc), second_(stream_, stream_.secondSsrc), nextTransportSeq_(stream_.firstSeq) {}

void VideoSender::beginFrame(Moment capturedAt, Rendition rendition) {
  std::vector<uint8_t>& header = trackOf(rendition).header;
  storeBe<4>(&header[kRtpTimestampAt], stream_.timestampAt(capturedAt.ns));
  storeBe<8>(&header[kCaptureTimeAt], capturedAt.ntp);
}

void VideoSender::add(Bytes head, Bytes body, bool endsFrame, Rendition rendition) {
  Track& track = trackOf(rendition);
  const int64_t now = clock_();
  track.forgetOld(now);
  const uint64_t index = track.end();
  const size_t size = track.header.size() + head.size() + body.size() + SrtpCipher::kTagBytes;
  if (size > sizeof(Packet::bytes))
    return;
  Packet& packet = track.kept.emplace_back(Packet{now, std::nullopt, size});
  uint8_t* next = packet.bytes.data();
  for (const Bytes part : {Bytes(track.header), head, body})
    next = std::ranges::copy(part, next).out;
  packet.bytes[1] |= endsFrame ? 0x80 : 0;
  storeBe<2>(&packet.bytes[2], index);
  track.payloadBytes += static_cast<uint32_t>(head.size() + body.size());
  if (rendition == Rendition::first && (track.end() - track.unsent) % kMostBatch == 0)
    flush();
}

void VideoSender::flush() {
  const int64_t now = clock_();
  first_.forgetOld(now);
  second_.forgetOld(now);
  while (first_.hasQueue() && sendBatch(first_, kMostBatch, 0)) {
  }
}

void VideoSender::flushSecond() {
  second_.forgetOld(clock_());
  if (!first_.hasQueue())
    sendBatch(second_, kSecondBatch, kReservedBytes);
}

/// Numbers and encrypts a packet just before it leaves, because feedback needs both renditions numbered in the order of
/// sending. False = it must not be sent.
bool VideoSender::seal(Track& track, uint64_t index, uint16_t transportSeq) {
  Packet& packet = track.kept[index - track.oldest];
  if (packet.transportSeq == transportSeq)
    return true;
  const std::span<uint8_t> bytes(packet.bytes.data(), packet.size);
  // A full socket has refused it, and the other rendition has used its number since.
  if (packet.transportSeq && !cipher_.unprotect(bytes, track.header.size(), index))
    return false;
  storeBe<2>(&bytes[kTransportSeqAt], transportSeq);
  if (!cipher_.protect(bytes, track.header.size(), index)) {
    // A second attempt would undo a partial encryption.
    std::ranges::fill(bytes.subspan(track.header.size()), 0);
    packet.transportSeq.reset();
    return false;
  }
  packet.transportSeq = transportSeq;
  return true;
}

/// False = the rest has to wait.
bool VideoSender::sendBatch(Track& track, size_t maxPackets, double reservedBytes) {
  const int64_t now = clock_();
  const bool isResend = !track.resends.empty();
  const size_t waiting = std::min<size_t>(isResend ? track.resends.size() : track.end() - track.unsent, maxPackets);
  std::array<Bytes, kMostBatch> batch;
  size_t count = 0;
  for (double allowance = pacer_.allowance(now); count < waiting && allowance > reservedBytes; ++count) {
    const uint64_t index = isResend ? track.resends[count] : track.unsent + count;
    // A retransmission is the same bytes.
    if (!isResend && !seal(track, index, static_cast<uint16_t>(nextTransportSeq_ + count)))
      break;
    const Packet& packet = track.kept[index - track.oldest];
    batch[count] = {packet.bytes.data(), packet.size};
    allowance -= static_cast<double>(packet.size);
  }
  const size_t taken = count == 0 ? 0 : wire_(std::span(batch).first(count));
  for (const Bytes datagram : std::span(batch).first(taken)) {
    pacer_.sent(datagram.size());
    if (isResend) {
      track.resends.pop_front();
    } else {
      ++track.unsent;
      meter_.sent(nextTransportSeq_++, datagram.size(), true, now / 1000);
    }
  }
  return taken == waiting;
}

/// RFC 4585, 6.2.1. A packet that never came is no replay to SRTP, so it needs no stream for retransmissions.
void VideoSender::resend(Track& track, Bytes missing) {
  const int64_t now = clock_();
  // A request within half a round trip was on its way before the last retransmission could arrive.
  const int64_t holdNs = std::max(kMinResendIntervalNs, meter_.roundTripUs() * 1000 / 2);
  for (; missing.size() >= 4; missing = missing.subspan(4)) {
    uint16_t seq = loadBe16(missing.data());
    for (unsigned lost = 1U | loadBe16(&missing[2]) << 1; lost != 0; lost >>= 1, ++seq) {
      const uint64_t index = track.oldest + static_cast<uint16_t>(seq - track.oldest);
      if ((lost & 1) == 0 || index >= track.unsent || track.resends.size() >= track.kept.size())
        continue;
      Packet& packet = track.kept[index - track.oldest];
      if ((packet.resentAt && now - *packet.resentAt < holdNs) || !meter_.mayResend(packet.size, now / 1000))
        continue;
      packet.resentAt = now;
      track.resends.push_back(index);
    }
  }
  flush();
}

/// Answers a NACK for this track. True = the message asks for a key frame of it.
bool VideoSender::takeRequest(Track& track, Bytes message) {
  const bool isOurs = loadBe32(&message[8]) == track.ssrc;
  if (isOurs && isRtcp(message, rtcpTransportFeedback, rtcpNack))
    resend(track, message.subspan(12));
  bool wantsKeyFrame = isOurs && isRtcp(message, rtcpPayloadFeedback, rtcpPli);
  // RFC 5104, 4.3.1: one that is repeated has the same number.
  for (size_t at = 12; isRtcp(message, rtcpPayloadFeedback, rtcpFir) && at + 8 <= message.size(); at += 8)
    wantsKeyFrame |=
        loadBe32(&message[at]) == track.ssrc && std::exchange(track.lastFir, message[at + 4]) != message[at + 4];
  return wantsKeyFrame;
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
    feedback.wantsKeyFrame |= takeRequest(first_, message);
    feedback.wantsSecondKeyFrame |= takeRequest(second_, message);
    if (isRtcp(message, rtcpTransportFeedback, rtcpArrivals))
      readTransportFeedback(message.subspan(12), meter_);
    if (message[1] == rtcpExtendedReport && message[8] == kReferenceTimeBlock && size >= 20)
      reference_ = {loadBe32(&message[4]), loadBe32(&message[14]), clock_()};
  }
  feedback.link = meter_.endFeedback(clock_() / 1000);
  return feedback;
}

/// RFC 3550, 6.4.1, and RFC 3611, 4.5.
std::vector<uint8_t> VideoSender::report(Moment now, Rendition rendition) const {
  const Track& track = rendition == Rendition::first ? first_ : second_;
  std::vector<uint8_t> message{0x80, rtcpSenderReport, 0, 6};
  message.resize(reference_ ? 52 : 28);
  storeBe<4>(&message[4], track.ssrc);
  storeBe<8>(&message[8], now.ntp);
  storeBe<4>(&message[16], stream_.timestampAt(now.ns));
  storeBe<4>(&message[20], track.end() - stream_.firstSeq);
  storeBe<4>(&message[24], track.payloadBytes);
  if (!reference_)
    return message;
  storeBe<4>(&message[28], 0x8000'0005 | rtcpExtendedReport << 16);
  storeBe<4>(&message[32], track.ssrc);
  storeBe<4>(&message[36], kDelayBlock << 24 | 3);
  storeBe<4>(&message[40], reference_->ssrc);
  storeBe<4>(&message[44], reference_->compactNtp);
  storeBe<4>(&message[48], (clock_() - reference_->receivedAt) / 1000 * 65536 / 1'000'000);
  return message;
}

}  // namespace nestri
