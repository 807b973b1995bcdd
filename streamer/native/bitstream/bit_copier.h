// SPDX-License-Identifier: Apache-2.0
// Copies the payload of a NAL unit field by field, so that a caller can replace some fields and keep all others.
#pragma once

#include "native/base/bytes.h"

#include <bit>
#include <optional>
#include <vector>

namespace nestri {

/// `u` and `ue` are the descriptors of H.264 7.2. Past the end, reads give 0 and finish() gives nothing.
class BitCopier {
 public:
  explicit BitCopier(Bytes unit) {
    int zeros = 0;
    for (const uint8_t byte : unit) {
      if (zeros < 2 || byte != kEscape)
        append(input_, byte, 8);
      zeros = byte == 0 ? zeros + 1 : 0;
    }
    // Leaves out the alignment and the stop bit.
    while (!input_.empty() && !input_.back())
      input_.pop_back();
    if (!input_.empty())
      input_.pop_back();
  }

  /// Reads without copying. Returns the last 32 bits.
  uint32_t drop(size_t count) {
    uint32_t value = 0;
    if (count > input_.size() - position_)
      refuse();
    for (size_t i = 0; isValid_ && i < count; ++i)
      value = value << 1 | (input_[position_++] ? 1 : 0);
    return value;
  }

  uint32_t u(size_t count) {
    const auto first = input_.begin() + static_cast<ptrdiff_t>(position_);
    const uint32_t value = drop(count);
    output_.insert(output_.end(), first, input_.begin() + static_cast<ptrdiff_t>(position_));
    return value;
  }

  bool flag() { return u(1) != 0; }

  /// Copies `count` values, which may also be signed ones, and returns the last.
  uint32_t ue(uint32_t count = 1) {
    uint32_t value = 0;
    for (uint32_t i = 0; isValid_ && i < count; ++i) {
      size_t zeros = 0;
      while (zeros < 31 && !flag())
        ++zeros;
      value = (1U << zeros) - 1 + u(zeros);
    }
    return isValid_ ? value : 0;
  }

  /// Writes a flag as set, and returns whether it was set before.
  bool setFlag() {
    write(1, 1);
    return drop(1) != 0;
  }

  void write(uint64_t value, int count) { append(output_, value, count); }
  void writeUe(uint64_t value) { write(value + 1, 2 * static_cast<int>(std::bit_width(value + 1)) - 1); }

  /// For syntax that the caller cannot follow.
  void refuse() { isValid_ = false; }

  /// Copies the remaining fields, and returns the new NAL unit.
  std::optional<std::vector<uint8_t>> finish() {
    u(input_.size() - position_);
    if (!isValid_)
      return std::nullopt;
    write(1, 1);
    output_.resize((output_.size() + 7) / 8 * 8);
    std::vector<uint8_t> unit;
    for (size_t first = 0; first < output_.size(); first += 8) {
      uint8_t byte = 0;
      for (size_t i = first; i < first + 8; ++i)
        byte = byte << 1 | (output_[i] ? 1 : 0);
      if (byte <= kEscape && unit.size() >= 2 && unit.back() == 0 && unit[unit.size() - 2] == 0)
        unit.push_back(kEscape);
      unit.push_back(byte);
    }
    return unit;
  }

 private:
  /// The emulation prevention byte, which follows two zeros.
  static constexpr uint8_t kEscape = 3;

  static void append(std::vector<bool>& bits, uint64_t value, int count) {
    while (count-- > 0)
      bits.push_back((value >> count & 1) != 0);
  }

  std::vector<bool> input_;
  std::vector<bool> output_;
  size_t position_ = 0;
  bool isValid_ = true;
};

}  // namespace nestri
