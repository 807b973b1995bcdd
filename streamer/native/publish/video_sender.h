// SPDX-License-Identifier: Apache-2.0
// The video RTP streams to the relay: packetization, pacing, retransmission and RTCP. For why webrtcbin does not do
// this, see docs/adr/0014-the-pictures-packets-are-ours.md. Pure; for one thread at a time.
#pragma once

#include "common/media_types.h"
#include "native/rtp/link_meter.h"
#include "native/rtp/srtp_cipher.h"
#include "pacer.h"

#include <deque>
#include <vector>

namespace nestri {

enum class Rendition : uint8_t { first, second };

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
  /// Of the second rendition, which shares all other fields.
  uint32_t secondSsrc = 0;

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
  void beginFrame(Moment capturedAt, Rendition rendition = Rendition::first);
  /// Makes a packet of `head` followed by `body`. One of more than kMostPayloadBytes is lost.
  void add(Bytes head, Bytes body, bool endsFrame, Rendition rendition = Rendition::first);
  /// Sends as much of the first rendition as pacer and socket take, retransmissions first. Call it again soon while
  /// hasQueue().
  void flush();
  /// Sends a few packets of the second rendition, unless any of the first are waiting.
  void flushSecond();
  [[nodiscard]] bool hasQueue(Rendition rendition = Rendition::first) const {
    return (rendition == Rendition::first ? first_ : second_).hasQueue();
  }

  struct Feedback {
    bool wantsKeyFrame = false;
    bool wantsSecondKeyFrame = false;
    /// Covers both renditions.
    std::optional<LinkReport> link;
  };
  /// Also sends again what the relay misses.
  [[nodiscard]] Feedback takeRtcp(Bytes compound);
  /// A sender report, and what the relay measures the round trip by. Not yet encrypted.
  [[nodiscard]] std::vector<uint8_t> report(Moment now, Rendition rendition = Rendition::first) const;

 private:
  struct Packet {
    int64_t madeAt;
    std::optional<int64_t> resentAt;
    size_t size;
    /// Set once the packet is encrypted.
    std::optional<uint16_t> transportSeq;
    std::array<uint8_t, kMostPacketBytes + SrtpCipher::kTagBytes> bytes;
  };

  /// The relay's newest reference time (RFC 3611, 4.4).
  struct ReferenceTime {
    uint32_t ssrc;
    uint32_t compactNtp;
    int64_t receivedAt;
  };

  /// The packets of one rendition. An index is a sequence number with its roll-overs.
  struct Track {
    Track(const VideoStream& stream, uint32_t trackSsrc);
    [[nodiscard]] uint64_t end() const { return oldest + kept.size(); }
    [[nodiscard]] bool hasQueue() const { return unsent < end() || !resends.empty(); }
    void forgetOld(int64_t now);

    uint32_t ssrc;
    /// The same for all packets of a frame, but for marker and sequence numbers.
    std::vector<uint8_t> header;
    /// From the index `oldest` on.
    std::deque<Packet> kept;
    uint64_t oldest;
    uint64_t unsent;
    std::deque<uint64_t> resends;
    uint32_t payloadBytes = 0;
    std::optional<uint8_t> lastFir;
  };

  Track& trackOf(Rendition rendition) { return rendition == Rendition::first ? first_ : second_; }
  bool seal(Track& track, uint64_t index, uint16_t transportSeq);
  bool sendBatch(Track& track, size_t maxPackets, double reservedBytes);
  void resend(Track& track, Bytes missing);
  bool takeRequest(Track& track, Bytes message);

  const VideoStream stream_;
  SrtpCipher cipher_;
  const Wire wire_;
  const Clock clock_;
  Pacer pacer_;
  LinkMeter meter_;
  Track first_;
  Track second_;
  uint16_t nextTransportSeq_;
  std::optional<ReferenceTime> reference_;
};

}  // namespace nestri
