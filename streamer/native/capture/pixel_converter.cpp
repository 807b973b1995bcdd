// SPDX-License-Identifier: Apache-2.0
#include "pixel_converter.h"

namespace nestri {

PixelConverter::PixelConverter(const GstCaps* from, const std::string& format) {
  gst_video_info_from_caps(&from_, from);
  gst_video_info_set_format(&to_, gst_video_format_from_string(format.c_str()),
                            static_cast<guint>(GST_VIDEO_INFO_WIDTH(&from_)),
                            static_cast<guint>(GST_VIDEO_INFO_HEIGHT(&from_)));
  to_.colorimetry = from_.colorimetry;
  to_.chroma_site = from_.chroma_site;
  to_.fps_n = from_.fps_n;
  to_.fps_d = from_.fps_d;
  caps_.reset(gst_video_info_to_caps(&to_));
  // No capture tells it, and encoders may take its absence amiss.
  gst_structure_remove_field(gst_caps_get_structure(caps_.get(), 0), "interlace-mode");
  converter_.reset(gst_video_converter_new(&from_, &to_, nullptr));
}

BufferPtr PixelConverter::convert(GstBuffer* frame) {
  BufferPtr converted(gst_buffer_new_allocate(nullptr, GST_VIDEO_INFO_SIZE(&to_), nullptr));
  GstVideoFrame source;
  GstVideoFrame target;
  if (gst_video_frame_map(&source, &from_, frame, GST_MAP_READ) == FALSE)
    return converted;
  if (gst_video_frame_map(&target, &to_, converted.get(), GST_MAP_WRITE) != FALSE) {
    gst_video_converter_frame(converter_.get(), &source, &target);
    gst_video_frame_unmap(&target);
  }
  gst_video_frame_unmap(&source);
  return converted;
}

}  // namespace nestri
