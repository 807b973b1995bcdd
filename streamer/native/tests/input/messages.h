// SPDX-License-Identifier: Apache-2.0
// Builds input messages as packages/protocol/src/messages/input.ts encodes them.

#pragma once

#include <cstdint>
#include <vector>

namespace nestri::test {

using Bytes = std::vector<uint8_t>;

inline Bytes header(uint8_t type, uint8_t small, uint16_t code, uint32_t seq) {
  return {type,
          small,
          static_cast<uint8_t>(code),
          static_cast<uint8_t>(code >> 8),
          static_cast<uint8_t>(seq),
          static_cast<uint8_t>(seq >> 8),
          static_cast<uint8_t>(seq >> 16),
          static_cast<uint8_t>(seq >> 24)};
}

inline void append(Bytes& bytes, int value) {
  bytes.push_back(static_cast<uint8_t>(value));
  bytes.push_back(static_cast<uint8_t>(value >> 8));
}

inline Bytes key(uint16_t code, bool pressed, uint32_t seq) {
  return header(1, pressed ? 1 : 0, code, seq);
}
inline Bytes button(uint16_t code, bool pressed, uint32_t seq) {
  return header(2, pressed ? 1 : 0, code, seq);
}
inline Bytes release(uint32_t seq) {
  return header(5, 0, 0, seq);
}

inline Bytes pair(uint8_t type, int x, int y, uint32_t seq) {
  Bytes bytes = header(type, 0, 0, seq);
  append(bytes, x);
  append(bytes, y);
  return bytes;
}

inline Bytes held(const std::vector<uint16_t>& codes, uint32_t seq) {
  Bytes bytes = header(4, static_cast<uint8_t>(codes.size()), 0, seq);
  for (const uint16_t code : codes)
    append(bytes, code);
  return bytes;
}

inline Bytes locks(uint8_t bits, uint32_t seq) {
  return header(7, bits, 0, seq);
}

inline Bytes total(int32_t x, int32_t y, uint32_t seq) {
  Bytes bytes = header(0x13, 0, 0, seq);
  for (const int32_t value : {x, y}) {
    append(bytes, value & 0xFFFF);
    append(bytes, (value >> 16) & 0xFFFF);
  }
  return bytes;
}

}  // namespace nestri::test
