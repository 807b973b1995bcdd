// SPDX-License-Identifier: Apache-2.0
// webrtcbin helpers for both the sending and the receiving end.
#pragma once

#include "native/base/gst_ptr.h"

#include <gst/sdp/sdp.h>
#include <gst/webrtc/webrtc.h>

namespace nestri {

using SessionDescriptionPtr = CPtr<GstWebRTCSessionDescription, &gst_webrtc_session_description_free>;

/// W3C name of a connection state.
inline std::string connectionName(GstElement* webrtc) {
  GstWebRTCPeerConnectionState state = GST_WEBRTC_PEER_CONNECTION_STATE_NEW;
  g_object_get(webrtc, "connection-state", &state, nullptr);
  switch (state) {
    case GST_WEBRTC_PEER_CONNECTION_STATE_NEW:
      return "new";
    case GST_WEBRTC_PEER_CONNECTION_STATE_CONNECTING:
      return "connecting";
    case GST_WEBRTC_PEER_CONNECTION_STATE_CONNECTED:
      return "connected";
    case GST_WEBRTC_PEER_CONNECTION_STATE_DISCONNECTED:
      return "disconnected";
    case GST_WEBRTC_PEER_CONNECTION_STATE_FAILED:
      return "failed";
    case GST_WEBRTC_PEER_CONNECTION_STATE_CLOSED:
      return "closed";
  }
  return "failed";
}

/// The error that a webrtcbin promise was answered with, or nothing.
inline std::string promiseError(GstPromise* promise) {
  if (gst_promise_wait(promise) != GST_PROMISE_RESULT_REPLIED)
    return "webrtcbin gave no answer";
  const GstStructure* reply = gst_promise_get_reply(promise);
  if (reply == nullptr || gst_structure_has_field(reply, "error") == FALSE)
    return {};
  GError* raw = nullptr;
  gst_structure_get(reply, "error", G_TYPE_ERROR, &raw, nullptr);
  const ErrorPtr error(raw);
  return error ? error->message : "webrtcbin refused";
}

}  // namespace nestri
