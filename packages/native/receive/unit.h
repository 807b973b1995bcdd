// SPDX-License-Identifier: Apache-2.0
// An encoded frame, ready for the decoder.
#pragma once

#include "native/base/bytes.h"

#include <optional>
#include <vector>

namespace nestri {

struct Unit {
  /// A frame that is never ended must not fill the memory.
  static constexpr size_t kMostBytes = 16 << 20;

  std::vector<uint8_t> bytes;
  bool isKeyFrame = false;

  /// False = there is no room for it.
  bool append(Bytes more) {
    const bool fits = bytes.size() + more.size() <= kMostBytes;
    if (fits)
      bytes.insert(bytes.end(), more.begin(), more.end());
    return fits;
  }
};

}  // namespace nestri
