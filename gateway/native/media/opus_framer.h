// SPDX-License-Identifier: Apache-2.0
// Gives a room's Opus packets the one duration that an app decodes. Packets of half that duration are joined. Pure.
#pragma once

#include "cipher.h"

#include <opus.h>

#include <optional>
#include <utility>

namespace nestri::gateway {

class OpusFramer {
 public:
  OpusFramer(bool isSurround, int packetMs)
      : streams_(isSurround ? kSurroundStreams : 1), samples_(packetMs * kRate / 1000) {}

  /// Such a packet cannot be split. Older runners send 10 ms.
  [[nodiscard]] bool isTooLong(const Data& packet) const { return samplesOf(packet) > samples_; }

  /// Returns a packet if one is complete now. Drops a packet of any other duration.
  std::optional<Data> take(Data packet) {
    const int samples = samplesOf(packet);
    if (samples == samples_)
      return packet;
    if (2 * samples != samples_)
      return {};
    if (!firstHalf_.empty())
      return join(std::exchange(firstHalf_, {}), std::move(packet));
    firstHalf_ = std::move(packet);
    return {};
  }

 private:
  static constexpr int kSurroundStreams = 4;
  static constexpr int kRate = 48'000;
  // RFC 6716, 3.2.
  static constexpr uint8_t kCodeBits = 3, kTwoFrames = 2;
  static constexpr size_t kLongLength = 252;

  struct StreamFrame {
    uint8_t toc;
    Bytes bytes;
  };

  static int sizeOf(const Data& packet) { return static_cast<int>(packet.size()); }
  static int samplesOf(const Data& packet) {
    return packet.empty() ? 0 : opus_packet_get_nb_samples(packet.data(), sizeOf(packet), kRate);
  }

  static void writeLength(Data& to, size_t length) {
    to.push_back(length < kLongLength ? length : kLongLength + length % 4);
    if (length >= kLongLength)
      to.push_back((length - kLongLength) / 4);
  }

  /// The single frame of each stream, or nothing. All streams but the last state its length (RFC 6716, appendix B).
  std::vector<StreamFrame> framesOf(Data& packet) const {
    // This also validates the lengths.
    const int size = opus_multistream_packet_unpad(packet.data(), sizeOf(packet), streams_);
    if (size <= 0)
      return {};
    std::vector<StreamFrame> frames;
    Bytes rest = Bytes(packet).first(size);
    for (int left = streams_; left > 0; --left) {
      if ((rest[0] & kCodeBits) != 0)
        return {};
      Bytes frame = rest.subspan(1);
      if (left > 1)
        frame = rest[1] < kLongLength ? rest.subspan(2, rest[1]) : rest.subspan(3, rest[1] + 4 * rest[2]);
      frames.push_back({rest[0], frame});
      rest = {frame.end(), rest.end()};
    }
    return frames;
  }

  /// libopus has no repacketizer for several streams.
  [[nodiscard]] std::optional<Data> join(Data first, Data second) const {
    const std::vector<StreamFrame> early = framesOf(first), late = framesOf(second);
    if (early.empty() || late.empty())
      return {};
    Data joined;
    for (size_t i = 0; i < early.size(); ++i) {
      // Both frames share one mode. If the encoder has just changed it, the decoder conceals an empty frame.
      const Bytes next = early[i].toc == late[i].toc ? late[i].bytes : Bytes();
      joined.push_back(early[i].toc | kTwoFrames);
      writeLength(joined, early[i].bytes.size());
      if (i + 1 < early.size())
        writeLength(joined, next.size());
      joined.insert(joined.end(), early[i].bytes.begin(), early[i].bytes.end());
      joined.insert(joined.end(), next.begin(), next.end());
    }
    // Parity needs a constant size, so pad to the most that a pair can take.
    const int used = sizeOf(joined);
    joined.resize(first.size() + second.size() + 1);
    if (opus_multistream_packet_pad(joined.data(), used, sizeOf(joined), streams_) != OPUS_OK)
      return {};
    return joined;
  }

  int streams_;
  int samples_;
  Data firstHalf_;
};

}  // namespace nestri::gateway
