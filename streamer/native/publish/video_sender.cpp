// SPDX-License-Identifier: Apache-2.0
#include "video_sender.h"

#include "native/rtp/rtcp_types.h"

#include <algorithm>
#include <utility>

namespace nestri {
namespace {

constexpr size_t kRtpTimestampAt = 4;
constexpr size_t kRtpSsrcAt = 8;
constexpr size_t kRtpExtensionsAt = 16;
/// The first of the extensions.
constexpr size_t kCaptureTimeAt = kRtpExtensionsAt + 1;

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
  // A playout delay of 0 to 0: the browser shows frames at once instead of smoothing them.
  extend(stream.extensions.playoutDelay, std::string(3, 0));
  extend(stream.extensions.mid, stream.mid);
  const size_t words = (header.size() - kRtpExtensionsAt + 3) / 4;
  header.resize(kRtpExtensionsAt + 4 * words);
  storeBe<4>(&header[kRtpExtensionsAt - 4], 0xBEDE0000 | words);
  return header;
}

}  // namespace

VideoSender::VideoSender(VideoStream stream, SrtpCipher cipher, Wire wire)
    : stream_(std::move(stream)), cipher_(std::move(cipher)), wire_(std::move(wire)), header_(rtpHeaderOf(stream_)),
      index_(stream_.firstSeq) {}

void VideoSender::beginFrame(Moment capturedAt) {
  storeBe<4>(&header_[kRtpTimestampAt], stream_.timestampAt(capturedAt.ns));
  storeBe<8>(&header_[kCaptureTimeAt], capturedAt.ntp);
}

void VideoSender::add(Bytes head, Bytes body, bool endsFrame) {
  const uint64_t index = index_++;
  Packet& packet = kept_[index % kKeptPackets];
  packet.seq = static_cast<uint16_t>(index);
  packet.size = 0;
  const size_t size = header_.size() + head.size() + body.size() + SrtpCipher::kTagBytes;
  if (size > packet.bytes.size())
    return;
  uint8_t* end = packet.bytes.data();
  for (const Bytes part : {Bytes(header_), head, body})
    end = std::ranges::copy(part, end).out;
  packet.bytes[1] |= endsFrame ? 0x80 : 0;
  storeBe<2>(&packet.bytes[2], packet.seq);
  if (!cipher_.protect({packet.bytes.data(), size}, header_.size(), index))
    return;
  packet.size = static_cast<uint16_t>(size);
  payloadBytes_ += static_cast<uint32_t>(head.size() + body.size());
  enqueue(packet);
}

void VideoSender::enqueue(const Packet& packet) {
  batch_.emplace_back(packet.bytes.data(), packet.size);
  if (batch_.size() == kMostBatch)
    flush();
}

void VideoSender::flush() {
  if (!batch_.empty())
    wire_(batch_);
  batch_.clear();
}

/// RFC 4585, 6.2.1. A packet that never came is no replay to SRTP, so it needs no stream for retransmissions.
void VideoSender::resend(Bytes missing) {
  for (; missing.size() >= 4; missing = missing.subspan(4)) {
    uint16_t seq = loadBe16(missing.data());
    for (unsigned lost = 1U | loadBe16(&missing[2]) << 1; lost != 0; lost >>= 1, ++seq) {
      if (const Packet& packet = kept_[seq % kKeptPackets]; (lost & 1) != 0 && packet.size > 0 && packet.seq == seq)
        enqueue(packet);
    }
  }
  flush();
}

bool VideoSender::takeRtcp(Bytes compound) {
  bool wantsKeyFrame = false;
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
    wantsKeyFrame |= isOurs && is(rtcpPayloadFeedback, rtcpPli);
    // RFC 5104, 4.3.1: one that is repeated has the same number.
    for (size_t at = 12; is(rtcpPayloadFeedback, rtcpFir) && at + 8 <= size; at += 8)
      wantsKeyFrame |=
          loadBe32(&message[at]) == stream_.ssrc && std::exchange(lastFir_, message[at + 4]) != message[at + 4];
  }
  return wantsKeyFrame;
}

std::array<uint8_t, 28> VideoSender::report(Moment now) const {
  std::array<uint8_t, 28> message{0x80, rtcpSenderReport, 0, 6};
  storeBe<4>(&message[4], stream_.ssrc);
  storeBe<8>(&message[8], now.ntp);
  storeBe<4>(&message[16], stream_.timestampAt(now.ns));
  storeBe<4>(&message[20], index_ - stream_.firstSeq);
  storeBe<4>(&message[24], payloadBytes_);
  return message;
}

}  // namespace nestri
