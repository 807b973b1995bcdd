// SPDX-License-Identifier: Apache-2.0
#include "rtcp.h"

#include "native/rtp/rtcp_types.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace nestri {
namespace {

/// We send no media, so any number does that the relay does not use itself.
constexpr uint32_t kOwnSsrc = 1;
/// With either, a message fits into one datagram.
constexpr size_t kMostNackBytes = 1000;
constexpr int64_t kMostArrivals = 350;
/// A packet that was told as lost is told again if no more than these have overtaken it.
constexpr int64_t kKeptArrivals = 256;
constexpr int64_t kMostArrivalsApart = 8192;

void putBe(Rtcp& to, int bytes, int64_t value) {
  for (int i = bytes - 1; i >= 0; --i)
    to.push_back(static_cast<uint8_t>(value >> (8 * i)));
}

Rtcp rtcpAbout(uint32_t ssrc, RtcpType type, int format) {
  Rtcp message{static_cast<uint8_t>(0x80 | format), type, 0, 0};
  putBe(message, 4, kOwnSsrc);
  putBe(message, 4, ssrc);
  return message;
}

Rtcp withLength(Rtcp message) {
  const size_t words = (message.size() + 3) / 4;
  message.resize(4 * words);
  message[2] = static_cast<uint8_t>((words - 1) >> 8);
  message[3] = static_cast<uint8_t>(words - 1);
  return message;
}

}  // namespace

Rtcp pictureLoss(uint32_t ssrc) {
  return withLength(rtcpAbout(ssrc, rtcpPayloadFeedback, rtcpPli));
}

Rtcp negativeAck(uint32_t ssrc, std::span<const uint16_t> missing) {
  Rtcp message = rtcpAbout(ssrc, rtcpTransportFeedback, rtcpNack);
  for (size_t i = 0; i < missing.size() && message.size() < kMostNackBytes;) {
    const uint16_t first = missing[i++];
    int following = 0;
    for (uint16_t bit = 0; i < missing.size() && (bit = static_cast<uint16_t>(missing[i] - first - 1)) < 16; ++i)
      following |= 1 << bit;
    putBe(message, 2, first);
    putBe(message, 2, following);
  }
  return withLength(std::move(message));
}

void Reception::take(const RtpPacket& packet, int64_t nowUs) {
  const uint32_t transit = static_cast<uint32_t>(nowUs * kTicksPerMs / 1000) - packet.timestamp;
  if (received_++ == 0) {
    first_ = highest_ = packet.seq;
    transit_ = transit;
  }
  highest_ = std::max(highest_, unwrap(packet.seq, highest_));
  const double difference = static_cast<int32_t>(transit - std::exchange(transit_, transit));
  jitter_ += (std::abs(difference) - jitter_) / 16;
}

bool Reception::takeRtcp(Bytes compound, int64_t nowUs) {
  constexpr size_t senderReportBytes = 28;
  for (size_t at = 0; at + senderReportBytes <= compound.size(); at += 4 + size_t{4} * loadBe16(&compound[at + 2])) {
    if (compound[at + 1] != rtcpSenderReport || loadBe32(&compound[at + 4]) != ssrc_)
      continue;
    // The middle of its NTP time.
    senderTime_ = loadBe32(&compound[at + 10]);
    senderReportUs_ = nowUs;
    return true;
  }
  return false;
}

Rtcp Reception::report(int64_t nowUs) {
  const int64_t expected = highest_ - first_ + 1;
  const int64_t lost = std::clamp<int64_t>(expected - received_, 0, 0x7FFFFF);
  const int64_t expectedSince = expected - std::exchange(reportedExpected_, expected);
  const int64_t lostSince = lost - std::exchange(reportedLost_, lost);
  Rtcp message = rtcpAbout(ssrc_, rtcpReceiverReport, 1);
  putBe(message, 1, std::clamp<int64_t>(256 * lostSince / std::max<int64_t>(1, expectedSince), 0, 255));
  putBe(message, 3, lost);
  putBe(message, 4, highest_);
  putBe(message, 4, std::llround(jitter_));
  putBe(message, 4, senderTime_);
  // To the relay, no delay means that no report has come.
  putBe(message, 4, senderTime_ == 0 ? 0 : std::max<int64_t>(1, (nowUs - senderReportUs_) * 65536 / 1'000'000));
  return withLength(std::move(message));
}

void Arrivals::take(uint16_t transportSeq, int64_t nowUs) {
  const int64_t number = unwrap(transportSeq, end());
  if (times_.empty() || std::abs(number - unreported_) > kMostArrivalsApart) {
    times_.clear();
    first_ = unreported_ = number;
  }
  if (number < first_)
    return;
  times_.resize(std::max(end(), number + 1) - first_);
  if (auto& time = times_[number - first_]; !time) {
    time = nowUs / 250;
    unreported_ = std::min(unreported_, number);
  }
}

Rtcp Arrivals::report(uint32_t ssrc) {
  const int64_t count = std::min(end() - unreported_, kMostArrivals);
  if (count == 0)
    return {};
  const auto from = times_.begin() + (unreported_ - first_);
  // There is one: the newest number is known because its packet has come. The reference counts 64 ms.
  const int64_t reference = **std::find_if(from, times_.end(), [](const auto& time) { return time.has_value(); }) / 256;
  Rtcp message = rtcpAbout(ssrc, rtcpTransportFeedback, rtcpArrivals);
  putBe(message, 2, unreported_);
  putBe(message, 2, count);
  putBe(message, 3, reference);
  putBe(message, 1, reports_++);
  Rtcp deltas;
  int64_t before = reference * 256;
  // Each chunk has two bits for each of seven packets: how many bytes its delta takes, and none if it is lost.
  for (int64_t start = 0; start < count; start += 7) {
    int chunk = 0xC000;
    for (int i = 0; i < 7 && start + i < count; ++i) {
      if (const auto& time = from[start + i]) {
        const int64_t delta = std::clamp<int64_t>(*time - before, INT16_MIN, INT16_MAX);
        const int bytes = delta >= 0 && delta <= UINT8_MAX ? 1 : 2;
        chunk |= bytes << (12 - 2 * i);
        putBe(deltas, bytes, delta);
        before += delta;
      }
    }
    putBe(message, 2, chunk);
  }
  message.insert(message.end(), deltas.begin(), deltas.end());
  for (unreported_ += count; unreported_ - first_ > kKeptArrivals; ++first_)
    times_.pop_front();
  return withLength(std::move(message));
}

}  // namespace nestri
