// SPDX-License-Identifier: Apache-2.0
// Decrypts the SRTP packets of a few streams, with replay protection (RFC 3711, 3.3). Pure; for one thread.
#pragma once

#include "rtp_packet.h"
#include "srtp_cipher.h"

#include <bitset>
#include <map>
#include <vector>

namespace nestri {

class SrtpReader {
 public:
  /// A packet that so many have overtaken is refused.
  static constexpr int64_t kWindow = 1024;

  explicit SrtpReader(SrtpCipher cipher) : cipher_(std::move(cipher)) {}

  /// The packet in the clear, until the next call. Empty where it is forged, or has come before.
  Bytes read(Bytes datagram) {
    const auto headerBytes = RtpPacket::headerBytesOf(datagram);
    if (!headerBytes || *headerBytes + SrtpCipher::kTagBytes > datagram.size())
      return {};
    packet_.assign(datagram.begin(), datagram.end());
    const uint16_t seq = loadBe16(&datagram[2]);
    const uint32_t ssrc = loadBe32(&datagram[8]);
    const auto known = streams_.find(ssrc);
    const bool isTaken =
        known == streams_.end() ? takeFirst(ssrc, seq, *headerBytes) : take(known->second, seq, *headerBytes);
    return isTaken ? Bytes(packet_).first(packet_.size() - SrtpCipher::kTagBytes) : Bytes();
  }

 private:
  struct Stream {
    int64_t highest;
    /// Bit n: the packet n before the highest has come.
    std::bitset<kWindow> seen{1};
  };

  /// The numbers may have rolled over in the packets before it, which were lost or which webrtcbin has decrypted.
  bool takeFirst(uint32_t ssrc, uint16_t seq, size_t headerBytes) {
    for (const int64_t index : {int64_t{seq}, seq + int64_t{0x10000}}) {
      if (cipher_.unprotect(packet_, headerBytes, static_cast<uint64_t>(index)))
        return streams_.emplace(ssrc, Stream{index}).second;
    }
    return false;
  }

  bool take(Stream& stream, uint16_t seq, size_t headerBytes) {
    const int64_t index = unwrap(seq, stream.highest);
    const int64_t behind = stream.highest - index;
    const bool isNew = behind < 0 || (index >= 0 && behind < kWindow && !stream.seen[behind]);
    if (!isNew || !cipher_.unprotect(packet_, headerBytes, static_cast<uint64_t>(index)))
      return false;
    if (behind < 0) {
      stream.seen <<= -behind;
      stream.highest = index;
    }
    stream.seen[stream.highest - index] = true;
    return true;
  }

  SrtpCipher cipher_;
  std::map<uint32_t, Stream> streams_;
  std::vector<uint8_t> packet_;
};

}  // namespace nestri
