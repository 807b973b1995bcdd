// SPDX-License-Identifier: Apache-2.0
// Settings of the ICE agent (libnice) inside webrtcbin that webrtcbin itself does not offer.
#pragma once

#include <gst/gst.h>

namespace nestri {

/// Before `webrtc` gathers: no UPnP (it multicasts on the pod's network and delays the gathering), and loopback among
/// the local addresses. libnice binds each socket to its interface, so that without it a relay that listens on
/// 127.0.0.1 is out of reach. UDP sockets get buffers for large frames.
/// A receiver needs `checksConsent` (RFC 7675), or the relay drops its connection after 30 s.
void configureIce(GstElement* webrtc, bool checksConsent = false);

}  // namespace nestri
