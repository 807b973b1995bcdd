// SPDX-License-Identifier: Apache-2.0
// Bytes that belong to somebody else.
#pragma once

#include "core/bytes.h"

#include <span>

namespace nestri::view {

using Bytes = std::span<const uint8_t>;

}  // namespace nestri::view
