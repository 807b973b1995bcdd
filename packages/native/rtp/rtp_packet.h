// SPDX-License-Identifier: Apache-2.0
// Reads an RTP packet (RFC 3550, 5.1) and its header extensions (RFC 8285). Pure.
#pragma once

#include "native/base/bytes.h"

#include <optional>

namespace nestri {

/// Points into the bytes that it was read from.
struct RtpPacket {
  uint32_t ssrc = 0;
  uint32_t timestamp = 0;
  uint16_t seq = 0;
  /// The marker: it ends a frame.
  bool isLast = false;
  Bytes payload;
  Bytes extensions;
  bool hasLongExtensions = false;

  /// With its extensions: what SRTP leaves in the clear.
  static std::optional<size_t> headerBytesOf(Bytes bytes) {
    if (bytes.size() < 12 || bytes[0] >> 6 != 2)
      return std::nullopt;
    size_t size = extensionsAt(bytes);
    if ((bytes[0] & 0x10) != 0)
      size += size + 4 > bytes.size() ? 4 : 4 + size_t{4} * loadBe16(&bytes[size + 2]);
    return size <= bytes.size() ? std::optional(size) : std::nullopt;
  }

  static std::optional<RtpPacket> read(Bytes bytes) {
    const auto headerBytes = headerBytesOf(bytes);
    if (!headerBytes)
      return std::nullopt;
    RtpPacket packet{loadBe32(&bytes[8]), loadBe32(&bytes[4]), loadBe16(&bytes[2]), (bytes[1] & 0x80) != 0, {}, {}};
    const size_t start = *headerBytes;
    if (const size_t at = extensionsAt(bytes); at < start) {
      packet.hasLongExtensions = loadBe16(&bytes[at]) != 0xBEDE;
      packet.extensions = bytes.subspan(at + 4, start - at - 4);
    }
    const size_t padding = (bytes[0] & 0x20) != 0 ? bytes.back() : 0;
    if (start + padding > bytes.size())
      return std::nullopt;
    packet.payload = bytes.subspan(start, bytes.size() - start - padding);
    return packet;
  }

  /// Empty where it has none of that number.
  [[nodiscard]] Bytes extension(int id) const {
    const size_t header = hasLongExtensions ? 2 : 1;
    for (Bytes rest = extensions; rest.size() >= header;) {
      if (rest[0] == 0) {
        rest = rest.subspan(1);
        continue;
      }
      const size_t size = hasLongExtensions ? rest[1] : (rest[0] & 0x0F) + 1;
      if (header + size > rest.size())
        break;
      if ((hasLongExtensions ? rest[0] : rest[0] >> 4) == id)
        return rest.subspan(header, size);
      rest = rest.subspan(header + size);
    }
    return {};
  }

 private:
  static size_t extensionsAt(Bytes bytes) { return 12 + size_t{4} * (bytes[0] & 0x0F); }
};

/// The number nearest to `near` that ends in these 16 bits.
inline int64_t unwrap(uint16_t seq, int64_t near) {
  return near + static_cast<int16_t>(seq - static_cast<uint16_t>(near));
}

}  // namespace nestri
