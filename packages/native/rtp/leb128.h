// SPDX-License-Identifier: Apache-2.0
// LEB128, AV1's variable-length integers: seven bits per byte, least significant first.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace nestri {

inline std::optional<uint64_t> readLeb128(std::span<const uint8_t>& bytes) {
  uint64_t value = 0;
  for (int shift = 0; shift < 56 && !bytes.empty(); shift += 7) {
    const uint8_t byte = bytes.front();
    bytes = bytes.subspan(1);
    value |= uint64_t{byte & 0x7FU} << shift;
    if ((byte & 0x80) == 0)
      return value;
  }
  return std::nullopt;
}

inline void writeLeb128(std::vector<uint8_t>& target, size_t value) {
  for (; value >= 0x80; value >>= 7)
    target.push_back(static_cast<uint8_t>(value | 0x80));
  target.push_back(static_cast<uint8_t>(value));
}

}  // namespace nestri
