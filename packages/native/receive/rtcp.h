// SPDX-License-Identifier: Apache-2.0
// Builds the RTCP feedback that the receiver sends to the relay, as reduced-size packets (RFC 5506). Pure.
#pragma once

#include "native/rtp/rtp_packet.h"

#include <deque>
#include <vector>

namespace nestri {

using Rtcp = std::vector<uint8_t>;

/// Asks for a key frame (RFC 4585, 6.3.1).
Rtcp pictureLoss(uint32_t ssrc);
/// Asks for packets again (RFC 4585, 6.2.1), of very many for the first. `missing` is in order and not empty.
Rtcp negativeAck(uint32_t ssrc, std::span<const uint16_t> missing);

/// Loss and jitter of one stream, and what the relay measures the round trip by (RFC 3550, 6.4).
class Reception {
 public:
  explicit Reception(uint32_t ssrc) : ssrc_(ssrc) {}

  void take(const RtpPacket& packet, int64_t nowUs);
  /// True = it has a sender report of this stream.
  bool takeRtcp(Bytes compound, int64_t nowUs);
  Rtcp report(int64_t nowUs);

  [[nodiscard]] bool hasBegun() const { return received_ > 0; }
  [[nodiscard]] double jitterMs() const { return jitter_ / kTicksPerMs; }

 private:
  static constexpr int kTicksPerMs = 90;

  const uint32_t ssrc_;
  int64_t first_ = 0;
  int64_t highest_ = 0;
  int64_t received_ = 0;
  int64_t reportedExpected_ = 0;
  int64_t reportedLost_ = 0;
  uint32_t transit_ = 0;
  double jitter_ = 0;
  uint32_t senderTime_ = 0;
  int64_t senderReportUs_ = 0;
};

/// When each packet of a connection came, by which the relay judges the line
/// (draft-holmer-rmcat-transport-wide-cc-extensions-01, 3.1).
class Arrivals {
 public:
  void take(uint16_t transportSeq, int64_t nowUs);
  /// The next report; empty when all is told.
  Rtcp report(uint32_t ssrc);

 private:
  [[nodiscard]] int64_t end() const { return first_ + static_cast<int64_t>(times_.size()); }

  /// In quarters of a millisecond, from number `first_` on.
  std::deque<std::optional<int64_t>> times_;
  int64_t first_ = 0;
  int64_t unreported_ = 0;
  uint8_t reports_ = 0;
};

}  // namespace nestri
