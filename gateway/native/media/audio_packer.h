// SPDX-License-Identifier: Apache-2.0
// Wraps Opus packets in Moonlight's audio datagrams, with encryption and parity. Pure.
#pragma once

#include "cipher.h"
#include "parity.h"

#include <algorithm>

namespace nestri::gateway {

class AudioPacker {
 public:
  /// With padding and the headers of parity, this fills the 1400 bytes that apps read.
  static constexpr size_t kMaxOpusBytes = 1375;

  /// `addsSilentStream` puts a silent Opus stream before the room's, for the other speakers of an app with 5.1.
  AudioPacker(const Key& key, uint32_t keyId, uint32_t packetMs, bool addsSilentStream = false)
      : cipher_(EVP_aes_128_cbc(), key), keyId_(keyId), packetMs_(packetMs) {
    // A self-delimited frame (RFC 6716, appendix B) whose two bytes set CELT's silence flag.
    if (addsSilentStream)
      prefix_ = {packetMs == 5 ? kCelt5Ms : kCelt10Ms, 2, 0xff, 0xfe};
  }

  /// Returns the packet's datagram, and after every fourth two of parity. Drops a packet that is too large.
  std::vector<Data> pack(Bytes packet) {
    Data opus = prefix_;
    opus.insert(opus.end(), packet.begin(), packet.end());
    if (opus.size() > kMaxOpusBytes)
      return {};
    std::array<uint8_t, 16> iv{};
    storeBe<4>(iv.data(), keyId_ + static_cast<uint16_t>(count_));
    const Data& encrypted = block_[count_ % kBlockPackets] = cipher_.encrypt(iv, opus);
    std::vector<Data> datagrams{Data(kHeaderBytes + encrypted.size())};
    writeHeader(datagrams[0].data(), kRtpVersion, kOpusType, count_);
    std::ranges::copy(encrypted, &datagrams[0][kHeaderBytes]);
    // A room with a variable bitrate gets no parity.
    const auto hasSameSize = [&](const Data& other) { return other.size() == encrypted.size(); };
    if (++count_ % kBlockPackets == 0 && std::ranges::all_of(block_, hasSameSize))
      addParity(datagrams);
    return datagrams;
  }

 private:
  static constexpr size_t kHeaderBytes = 12;
  static constexpr uint32_t kBlockPackets = 4;
  static constexpr uint8_t kRtpVersion = 0x80, kOpusType = 97, kParityType = 127;
  /// The first byte of a full-band stereo packet with one frame (RFC 6716, 3.1).
  static constexpr uint8_t kCelt5Ms = 0xec, kCelt10Ms = 0xf4;

  /// RTP's header. That of parity has the same layout, but starts with an index.
  void writeHeader(uint8_t* to, uint8_t first, uint8_t type, uint32_t number) const {
    to[0] = first;
    to[1] = type;
    storeBe<2>(to + 2, number);
    storeBe<4>(to + 4, uint64_t{number} * packetMs_);
  }

  void addParity(std::vector<Data>& datagrams) {
    const size_t size = block_[0].size();
    datagrams.resize(3, Data(2 * kHeaderBytes + size));
    std::vector shards{block_[0].data(), block_[1].data(), block_[2].data(), block_[3].data()};
    for (uint8_t index = 0; index < 2; ++index) {
      uint8_t* datagram = datagrams[1 + index].data();
      writeHeader(datagram, kRtpVersion, kParityType, count_ + index);
      writeHeader(datagram + kHeaderBytes, index, kOpusType, count_ - kBlockPackets);
      shards.push_back(datagram + 2 * kHeaderBytes);
    }
    computeParity({0x77, 0x40, 0x38, 0x0e, 0xc7, 0xa7, 0x0d, 0x6c}, shards, kBlockPackets, size);
  }

  Cipher cipher_;
  uint32_t keyId_;
  uint32_t packetMs_;
  Data prefix_;
  uint32_t count_ = 0;
  std::array<Data, kBlockPackets> block_;
};

}  // namespace nestri::gateway
