// SPDX-License-Identifier: Apache-2.0
// The element `nestriav1pay`, which implements the RTP Payload Format for AV1 (Debian's GStreamer has none). Each input
// buffer is one temporal unit whose OBUs have size fields.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace nestri {

inline constexpr const char* kAv1Payloader = "nestriav1pay";

/// Makes the element known to GStreamer. Once, after it has started.
void registerAv1Payloader();

/// The payloads of a temporal unit, each of at most `capacity` bytes. Empty where the unit cannot be read.
std::vector<std::vector<uint8_t>> av1Payloads(std::span<const uint8_t> unit, size_t capacity, bool isKeyFrame);

}  // namespace nestri
