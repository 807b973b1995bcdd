// SPDX-License-Identifier: Apache-2.0
// Brings pictures into the pixels of a capture. For probes: it takes time, and a new buffer for each picture.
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
