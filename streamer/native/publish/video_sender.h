// SPDX-License-Identifier: Apache-2.0
// The video RTP stream to the relay: packetization, pacing, retransmission and RTCP. For why webrtcbin does not do
// this, see docs/adr/0014-the-pictures-packets-are-ours.md. Pure; for one thread at a time.
#pragma once

#include "common/media_types.h"
#include "native/rtp/link_meter.h"
#include "native/rtp/srtp_cipher.h"
#include "pacer.h"

#include <deque>
#include <vector>

namespace nestri {

/// Chosen before the offer, which tells the relay of it.
struct VideoStream {
  uint32_t ssrc;
  uint8_t payloadType;
  /// At most 7 characters.
  std::string mid;
  ExtensionIds extensions;
  uint16_t firstSeq;
  /// The RTP timestamp of the Timeline's start.
  uint32_t firstTimestamp;

  [[nodiscard]] uint32_t timestampAt(int64_t moment) const {
    // 90 kHz.
    return firstTimestamp + static_cast<uint32_t>(moment * 9 / 100'000);
  }
};

class VideoSender {
 public:
  /// Without the tag and the headers of IP and UDP: fits every path, tunnels included.
  static constexpr size_t kMostPacketBytes = 1200;
  static constexpr size_t kMostHeaderBytes = 40;
  static constexpr size_t kMostPayloadBytes = kMostPacketBytes - kMostHeaderBytes;
  /// The wire gets no more at once, so that it begins while the rest of a large frame is encrypted.
  static constexpr size_t kMostBatch = 32;
  /// How long a packet is kept for retransmission, or waits for the socket.
  static constexpr int64_t kKeptNs = 1'000'000'000;

  /// Returns how many of the datagrams the socket took.
  using Wire = std::function<size_t(std::span<const Bytes> datagrams)>;
  /// Nanoseconds of a monotonic clock.
  using Clock = std::function<int64_t()>;
  /// On the Timeline, and as 64-bit NTP.
  struct Moment {
    int64_t ns;
    uint64_t ntp;
  };

  VideoSender(VideoStream stream, SrtpCipher cipher, Wire wire, Clock clock);

  /// The payloads that follow are of the picture that was captured then.
  void beginFrame(Moment capturedAt);
  /// Makes a packet of `head` followed by `body`. One of more than kMostPayloadBytes is lost.
  void add(Bytes head, Bytes body, bool endsFrame);
  /// Sends as much as pacer and socket take, retransmissions first. Call it again soon while hasQueue().
  void flush();
  [[nodiscard]] bool hasQueue() const { return unsent_ < end() || !resends_.empty(); }

  struct Feedback {
    bool wantsKeyFrame = false;
    std::optional<LinkReport> link;
  };
  /// Also sends again what the relay misses.
  [[nodiscard]] Feedback takeRtcp(Bytes compound);
  /// A sender report, and what the relay measures the round trip by. Not yet encrypted.
  [[nodiscard]] std::vector<uint8_t> report(Moment now) const;

 private:
  struct Packet {
    int64_t madeAt;
    std::optional<int64_t> resentAt;
    size_t size;
    std::array<uint8_t, kMostPacketBytes + SrtpCipher::kTagBytes> bytes;
  };

  /// The relay's newest reference time (RFC 3611, 4.4).
  struct ReferenceTime {
    uint32_t ssrc;
    uint32_t compactNtp;
    int64_t receivedAt;
  };

  [[nodiscard]] uint64_t end() const { return first_ + kept_.size(); }
  void forgetOld(int64_t now);
  bool sendBatch();
  void resend(Bytes missing);

  const VideoStream stream_;
  SrtpCipher cipher_;
  const Wire wire_;
  const Clock clock_;
  Pacer pacer_;
  LinkMeter meter_;
  /// The same for all packets of a frame, but for marker and sequence number.
  std::vector<uint8_t> header_;
  /// Encrypted, from the index `first_` on. An index is a sequence number with its roll-overs.
  std::deque<Packet> kept_;
  uint64_t first_;
  uint64_t unsent_;
  std::deque<uint64_t> resends_;
  std::optional<ReferenceTime> reference_;
  uint32_t payloadBytes_ = 0;
  std::optional<uint8_t> lastFir_;
};

}  // namespace nestri
