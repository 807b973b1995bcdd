// SPDX-License-Identifier: Apache-2.0
// Cuts a byte stream of H.264 into the payloads of RTP packets (RFC 6184, packetization mode 1). Pure.
#pragma once

#include "native/base/bytes.h"

#include <functional>

namespace nestri {

/// A payload is `head` followed by `body`. `isLast`: no other one comes of these bytes.
using OnPayload = std::function<void(Bytes head, Bytes body, bool isLast)>;

/// `stream` holds whole units. Small ones share a payload, and large ones are cut into equal parts.
void cutH264(Bytes stream, size_t mostBytes, const OnPayload& onPayload);

}  // namespace nestri
