// SPDX-License-Identifier: Apache-2.0
#include "caps_edit.h"

namespace nestri {

CapsPtr withFramerate(const GstCaps* caps, int framerateFps) {
  CapsPtr edited(gst_caps_copy(caps));
  gst_caps_set_simple(edited.get(), "framerate", GST_TYPE_FRACTION, framerateFps, 1, nullptr);
  return edited;
}

CapsPtr filterCapsOf(GstElement* filter) {
  GstCaps* caps = nullptr;
  g_object_get(filter, "caps", &caps, nullptr);
  return CapsPtr(caps);
}

FrameSize sizeOf(const GstCaps* caps) {
  const GstStructure* frame = gst_caps_get_structure(caps, 0);
  int widthPx = 0;
  int heightPx = 0;
  gst_structure_get_int(frame, "width", &widthPx);
  gst_structure_get_int(frame, "height", &heightPx);
  return {widthPx, heightPx};
}

CapsPtr withSize(const GstCaps* caps, FrameSize size) {
  CapsPtr edited(gst_caps_copy(caps));
  gst_caps_set_simple(edited.get(), "width", G_TYPE_INT, size.widthPx, "height", G_TYPE_INT, size.heightPx, nullptr);
  return edited;
}

CapsPtr offeredCaps(const std::string& text, uint32_t ssrc, const std::string& mid) {
  CapsPtr caps(gst_caps_from_string(text.c_str()));
  if (!caps || gst_caps_get_size(caps.get()) != 1)
    return nullptr;
  gst_caps_set_simple(caps.get(), "ssrc", G_TYPE_UINT, ssrc, "a-mid", G_TYPE_STRING, mid.c_str(), nullptr);
  return caps;
}

void offerExtensions(GstCaps* caps, const ExtensionIds& ids) {
  const auto offer = [caps](unsigned id, const char* uri) {
    gst_caps_set_simple(caps, ("extmap-" + std::to_string(id)).c_str(), G_TYPE_STRING, uri, nullptr);
  };
  offer(ids.absCaptureTime, "http://www.webrtc.org/experiments/rtp-hdrext/abs-capture-time");
  offer(ids.playoutDelay, "http://www.webrtc.org/experiments/rtp-hdrext/playout-delay");
  offer(ids.mid, "urn:ietf:params:rtp-hdrext:sdes:mid");
  offer(ids.transportSeq, "http://www.ietf.org/id/draft-holmer-rmcat-transport-wide-cc-extensions-01");
  gst_caps_set_simple(caps, "rtcp-fb-nack", G_TYPE_BOOLEAN, TRUE, "rtcp-fb-transport-cc", G_TYPE_BOOLEAN, TRUE,
                      nullptr);
}

}  // namespace nestri
