// SPDX-License-Identifier: Apache-2.0
// Byte spans, and unaligned reads and writes of integers in network byte order. (GStreamer's macros assume that
// unaligned access is safe.)
#pragma once

#include <cstdint>
#include <span>

namespace nestri {

/// They belong to somebody else.
using Bytes = std::span<const uint8_t>;

inline uint16_t loadBe16(const uint8_t* from) {
  return static_cast<uint16_t>(from[0] << 8 | from[1]);
}

inline uint32_t loadBe32(const uint8_t* from) {
  return (static_cast<uint32_t>(from[0]) << 24) | (static_cast<uint32_t>(from[1]) << 16) |
         (static_cast<uint32_t>(from[2]) << 8) | from[3];
}

inline uint16_t loadLe16(const uint8_t* from) {
  return static_cast<uint16_t>(from[1] << 8 | from[0]);
}

inline void storeLe16(uint8_t* to, uint16_t value) {
  to[0] = static_cast<uint8_t>(value);
  to[1] = static_cast<uint8_t>(value >> 8);
}

inline uint32_t loadLe32(const uint8_t* from) {
  return (static_cast<uint32_t>(from[3]) << 24) | (static_cast<uint32_t>(from[2]) << 16) |
         (static_cast<uint32_t>(from[1]) << 8) | from[0];
}

inline void storeLe32(uint8_t* to, uint32_t value) {
  for (int i = 0; i < 4; ++i)
    to[i] = static_cast<uint8_t>(value >> (8 * i));
}

/// The lowest `bytes` of the value.
template <int bytes>
void storeBe(uint8_t* to, uint64_t value) {
  for (int i = 0; i < bytes; ++i)
    to[i] = static_cast<uint8_t>(value >> (8 * (bytes - 1 - i)));
}

}  // namespace nestri
