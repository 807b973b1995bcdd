// SPDX-License-Identifier: Apache-2.0
// Some encoders output a frame in several buffers, each as soon as it is ready. Their caps announce this, and the last
// buffer has the marker flag.
#pragma once

#include <gst/gst.h>

namespace nestri {

/// Whether nothing of its frame follows a buffer that has come out of an encoder with these caps.
[[nodiscard]] inline bool endsFrame(const GstCaps* caps, const GstBuffer* buffer) {
  return GST_BUFFER_FLAG_IS_SET(buffer, GST_BUFFER_FLAG_MARKER) || caps == nullptr ||
         g_strcmp0(gst_structure_get_string(gst_caps_get_structure(caps, 0), "alignment"), "nal") != 0;
}

}  // namespace nestri
