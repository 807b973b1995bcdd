// SPDX-License-Identifier: Apache-2.0
// Splits an H.264 byte stream into RTP payloads (RFC 6184, packetization mode 1). Pure.
#pragma once

#include "native/base/bytes.h"

#include <functional>
#include <vector>

namespace nestri {

/// The NAL units of an H.264 or H.265 byte stream, without start codes and the zeros around them. None is empty.
std::vector<Bytes> nalUnitsOf(Bytes stream);

/// A payload is `head` followed by `body`. `isLast`: no other one comes of these bytes.
using OnPayload = std::function<void(Bytes head, Bytes body, bool isLast)>;

/// `stream` holds whole units. Small ones share a payload, and large ones are cut into equal parts.
void cutH264(Bytes stream, size_t mostBytes, const OnPayload& onPayload);

}  // namespace nestri
