// SPDX-License-Identifier: Apache-2.0
// Reassembles AV1 temporal units from RTP payloads (RTP Payload Format for AV1, 4.4), the inverse of av1_payloader.h.
// Distributions have no GStreamer element for it. Pure.
#pragma once

#include "native/rtp/leb128.h"
#include "unit.h"

#include <utility>

namespace nestri {

class Av1Units {
 public:
  /// The unit, after the last of its packets. Nothing before, and where it cannot be read.
  std::optional<Unit> take(Bytes payload, bool isLast) {
    isBroken_ = isBroken_ || !read(payload) || unit_.bytes.size() + obu_.size() > Unit::kMostBytes;
    if (!isLast)
      return std::nullopt;
    Av1Units done = std::exchange(*this, {});
    return done.isBroken_ || !done.obu_.empty() ? std::nullopt : std::optional(std::move(done.unit_));
  }

 private:
  bool read(Bytes rest) {
    if (rest.empty())
      return false;
    const bool continues = (rest[0] & 0x80) != 0;
    const bool isContinued = (rest[0] & 0x40) != 0;
    // Where the elements are counted, the last one comes without its size.
    const int count = rest[0] >> 4 & 3;
    unit_.isKeyFrame |= (rest[0] & 0x08) != 0;
    if (continues == obu_.empty())
      return false;
    rest = rest.subspan(1);
    for (int number = 1; !rest.empty(); ++number) {
      const uint64_t size = number == count ? rest.size() : readLeb128(rest).value_or(0);
      if (size == 0 || size > rest.size())
        return false;
      obu_.insert(obu_.end(), rest.data(), rest.data() + size);
      rest = rest.subspan(size);
      if ((!rest.empty() || !isContinued) && !finishObu())
        return false;
    }
    return true;
  }

  bool finishObu() {
    constexpr uint8_t hasSize = 0x02;
    const size_t headerBytes = (obu_[0] & 0x04) != 0 ? 2 : 1;
    if (obu_.size() < headerBytes)
      return false;
    const bool lacksSize = (obu_[0] & hasSize) == 0;
    obu_[0] |= hasSize;
    auto& bytes = unit_.bytes;
    bytes.insert(bytes.end(), obu_.data(), obu_.data() + headerBytes);
    if (lacksSize)
      writeLeb128(bytes, obu_.size() - headerBytes);
    bytes.insert(bytes.end(), obu_.data() + headerBytes, obu_.data() + obu_.size());
    obu_.clear();
    return true;
  }

  /// OBUs with their sizes, after a temporal delimiter.
  Unit unit_{{0x12, 0x00}};
  std::vector<uint8_t> obu_;
  bool isBroken_ = false;
};

}  // namespace nestri
