// SPDX-License-Identifier: Apache-2.0
// Cuts frames into Moonlight's video datagrams, with parity and encryption. Pure.
#pragma once

#include "cipher.h"
#include "parity.h"

#include <algorithm>
#include <cstring>

namespace nestri::gateway {

enum class Codec { h264, h265, av1 };

struct Frame {
  Codec codec = Codec::h264;
  /// Annex B with start codes of four bytes, or OBUs.
  Data bytes;
  bool isKeyFrame = false;
  uint32_t time90kHz = 0;
  /// Since the capture, for the app's stats; 0 = unknown.
  uint16_t delayTenthsMs = 0;
};

struct Parity {
  size_t percent = 20;
  /// For each block.
  size_t minPackets = 2;
};

class VideoPacker {
 public:
  /// `packetBytes` is the app's `packetSize`, within the bounds of src/media/contract.ts.
  VideoPacker(const Key& key, size_t packetBytes) : cipher_(EVP_aes_128_gcm(), key), pieceBytes_(packetBytes - 16) {}

  [[nodiscard]] size_t datagramBytes() const { return kPrefixBytes + kHeaderBytes + pieceBytes_; }

  /// Returns nothing if the protocol cannot carry so large a frame. One that nearly is gets less parity, or none.
  std::vector<Data> pack(const Frame& frame, Parity parity) {
    const Data payload = payloadOf(frame);
    const size_t pieces = divideUp(payload.size(), pieceBytes_);
    if (pieces > kMaxBlocks * kMaxPiecesWithoutParity)
      return {};
    ++frameNumber_;
    const size_t blocks = std::min(kMaxBlocks, divideUp(pieces, kMaxShards * 100 / (100 + parity.percent)));
    std::vector<Data> datagrams;
    for (size_t index = 0; index < blocks; ++index) {
      const size_t first = pieces * index / blocks;
      const size_t count = pieces * (index + 1) / blocks - first;
      const Block block{count, percentFor(count, parity), static_cast<uint8_t>(index << 4 | (blocks - 1) << 6),
                        frame.time90kHz};
      std::vector<Data> shards = shardsOf(block, Bytes(payload).subspan(first * pieceBytes_));
      for (size_t i = 0; i < shards.size(); ++i) {
        finish(block, i, shards[i]);
        datagrams.push_back(std::move(shards[i]));
      }
    }
    return datagrams;
  }

 private:
  /// Nonce, frame number and tag.
  static constexpr size_t kPrefixBytes = 32;
  static constexpr size_t kHeaderBytes = 32;
  static constexpr size_t kMaxBlocks = 4;
  static constexpr size_t kMaxShards = 255;
  static constexpr size_t kMaxPiecesWithoutParity = 1023;
  enum Flag : uint8_t { hasPiece = 1, endsBlock = 2, startsBlock = 4 };

  struct Block {
    size_t pieces;
    size_t percent;
    /// Its index and the frame's last index.
    uint8_t position;
    uint32_t time90kHz;
  };

  static size_t divideUp(size_t value, size_t by) { return (value + by - 1) / by; }

  /// Apps derive the number of parity packets from the percentage, so both bounds are applied to that.
  static size_t percentFor(size_t pieces, Parity parity) {
    if (pieces >= kMaxShards)
      return 0;
    const size_t least = parity.minPackets == 0 ? 0 : (parity.minPackets - 1) * 100 / pieces + 1;
    return std::min({std::max(parity.percent, least), (kMaxShards - pieces) * 100 / pieces, size_t{UINT8_MAX}});
  }

  /// SEI, delimiters and filler (table 7-1 of both standards). Apps miss a key frame whose slice starts too late.
  static bool isDropped(Codec codec, uint8_t nalHeader) {
    const int type = codec == Codec::h264 ? nalHeader & 0x1F : nalHeader >> 1 & 0x3F;
    return codec == Codec::h264 ? type == 6 || type == 9 || type == 12 : type == 35 || (type >= 38 && type <= 40);
  }

  [[nodiscard]] Data payloadOf(const Frame& frame) const {
    Data payload{1, 0, 0, static_cast<uint8_t>(frame.isKeyFrame ? 2 : 1), 0, 0, 0, 0};
    payload.reserve(payload.size() + frame.bytes.size());
    for (Bytes rest = frame.bytes; !rest.empty();) {
      const bool isNal = frame.codec != Codec::av1 && rest.size() > 4;
      const void* next = isNal ? memmem(&rest[4], rest.size() - 4, "\0\0\0\1", 4) : nullptr;
      const Bytes unit = next != nullptr ? Bytes(rest.data(), static_cast<const uint8_t*>(next)) : rest;
      if (!isNal || !isDropped(frame.codec, rest[4]))
        payload.insert(payload.end(), unit.begin(), unit.end());
      rest = rest.subspan(unit.size());
    }
    storeLe16(&payload[1], frame.delayTenthsMs);
    storeLe16(&payload[4], (payload.size() - 1) % pieceBytes_ + 1);
    return payload;
  }

  [[nodiscard]] std::vector<Data> shardsOf(const Block& block, Bytes rest) const {
    const size_t parityCount = divideUp(block.pieces * block.percent, 100);
    std::vector<Data> datagrams(block.pieces + parityCount, Data(datagramBytes()));
    std::vector<uint8_t*> packets(datagrams.size());
    std::ranges::transform(datagrams, packets.begin(), [](Data& datagram) { return &datagram[kPrefixBytes]; });
    for (size_t i = 0; i < block.pieces; ++i) {
      storeLe32(packets[i] + 16, static_cast<uint32_t>((packetCount_ + i) << 8));
      packets[i][24] = hasPiece | (i == 0 ? startsBlock : 0) | (i + 1 == block.pieces ? endsBlock : 0);
      packets[i][26] = 0x10;
      const size_t size = std::min(pieceBytes_, rest.size());
      std::memcpy(packets[i] + kHeaderBytes, rest.data(), size);
      rest = rest.subspan(size);
    }
    computeParity(videoMatrix(block.pieces, parityCount), packets, block.pieces, kHeaderBytes + pieceBytes_);
    return datagrams;
  }

  /// Writes the fields that parity does not cover, and encrypts.
  void finish(const Block& block, size_t index, Data& datagram) {
    uint8_t* packet = &datagram[kPrefixBytes];
    packet[0] = 0x90;
    storeBe<2>(packet + 2, packetCount_);
    storeBe<4>(packet + 4, block.time90kHz);
    storeLe32(packet + 20, frameNumber_);
    packet[27] = block.position;
    storeLe32(packet + 28, static_cast<uint32_t>(block.pieces << 22 | index << 12 | block.percent << 4));

    storeLe32(&datagram[0], static_cast<uint32_t>(packetCount_));
    storeLe32(&datagram[4], static_cast<uint32_t>(packetCount_ >> 32));
    datagram[11] = 'V';
    storeLe32(&datagram[12], frameNumber_);
    cipher_.seal(datagram.data(), std::span(datagram).subspan(16));
    ++packetCount_;
  }

  Cipher cipher_;
  size_t pieceBytes_;
  /// Also the nonce, so a key must never get a second packer.
  uint64_t packetCount_ = 0;
  uint32_t frameNumber_ = 0;
};

}  // namespace nestri::gateway
