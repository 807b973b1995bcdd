// SPDX-License-Identifier: Apache-2.0
// The element `nestriav1pay`: AV1 in RTP packets as the RTP Payload Format For AV1 of the Alliance for Open Media has
// it. Debian's GStreamer has no element for it. Takes one temporal unit a buffer, its OBUs with their sizes.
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
