// SPDX-License-Identifier: Apache-2.0
// The video RTP stream to the relay: packetization, retransmission and sender reports. For why webrtcbin does not do
// this, see docs/adr/0014-the-pictures-packets-are-ours.md. Pure; for one thread at a time.
#pragma once

#include "common/media_types.h"
#include "native/rtp/srtp_cipher.h"

#include <vector>

namespace nestri {

/// Chosen before the offer, which tells the relay of it.
struct VideoStream {
  uint32_t ssrc;
  uint8_t payloadType;
  /// At most 10 characters.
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
  static constexpr size_t kKeptPackets = 512;

  using Wire = std::function<void(std::span<const Bytes> datagrams)>;
  /// On the Timeline, and as 64-bit NTP.
  struct Moment {
    int64_t ns;
    uint64_t ntp;
  };

  VideoSender(VideoStream stream, SrtpCipher cipher, Wire wire);

  /// The payloads that follow are of the picture that was captured then.
  void beginFrame(Moment capturedAt);
  /// Makes a packet of `head` followed by `body`. One of more than kMostPayloadBytes is lost.
  void add(Bytes head, Bytes body, bool endsFrame);
  /// Sends what was added.
  void flush();

  /// Sends again what the relay misses. True = it asks for a key frame.
  [[nodiscard]] bool takeRtcp(Bytes compound);
  /// RFC 3550, 6.4.1, not yet encrypted.
  [[nodiscard]] std::array<uint8_t, 28> report(Moment now) const;

 private:
  struct Packet {
    uint16_t seq = 0;
    /// 0 = there is none.
    uint16_t size = 0;
    std::array<uint8_t, kMostPacketBytes + SrtpCipher::kTagBytes> bytes;
  };

  void enqueue(const Packet& packet);
  void resend(Bytes missing);

  const VideoStream stream_;
  SrtpCipher cipher_;
  const Wire wire_;
  /// The same for all packets of a frame, but for marker and sequence number.
  std::vector<uint8_t> header_;
  /// As they were sent, by sequence number.
  std::vector<Packet> kept_{kKeptPackets};
  std::vector<Bytes> batch_;
  uint64_t index_;
  uint32_t payloadBytes_ = 0;
  std::optional<uint8_t> lastFir_;
};

}  // namespace nestri
