// SPDX-License-Identifier: Apache-2.0
// The system's monotonic clock as a number, for what is told or compared as one.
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
