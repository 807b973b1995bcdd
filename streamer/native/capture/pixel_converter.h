// SPDX-License-Identifier: Apache-2.0
// Converts frames to a capture's pixel format. For probes only: it is slow and allocates a buffer per frame.
#pragma once

#include "native/base/gst_ptr.h"

#include <gst/video/video.h>

#include <string>

namespace nestri {

class PixelConverter {
 public:
  /// `from` are the caps of the pictures, `format` is a format as GStreamer names it.
  PixelConverter(const GstCaps* from, const std::string& format);

  [[nodiscard]] GstCaps* caps() const { return caps_.get(); }
  BufferPtr convert(GstBuffer* frame);

 private:
  GstVideoInfo from_{};
  GstVideoInfo to_{};
  CapsPtr caps_;
  CPtr<GstVideoConverter, &gst_video_converter_free> converter_;
};

}  // namespace nestri
