// SPDX-License-Identifier: Apache-2.0
// RTCP packet types and feedback formats (RFC 3550, 3611, 4585, 5104).
#pragma once

#include <cstdint>

namespace nestri {

enum RtcpType : uint8_t {
  rtcpSenderReport = 200,
  rtcpReceiverReport = 201,
  rtcpTransportFeedback = 205,
  rtcpPayloadFeedback = 206,
  rtcpExtendedReport = 207,
};

/// Of feedback about the transport, and about the payload.
enum RtcpFormat : uint8_t { rtcpNack = 1, rtcpArrivals = 15, rtcpPli = 1, rtcpFir = 4 };

}  // namespace nestri
