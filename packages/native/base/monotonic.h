// SPDX-License-Identifier: Apache-2.0
// The monotonic clock as an integer.
#pragma once

#include <chrono>
#include <cstdint>

namespace nestri {

inline int64_t monotonicNs() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

inline int64_t monotonicMs() {
  return monotonicNs() / 1'000'000;
}

}  // namespace nestri
