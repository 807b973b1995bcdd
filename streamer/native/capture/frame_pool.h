// SPDX-License-Identifier: Apache-2.0
// A pool of frames of one size and format. Memory is reused once no buffer refers to it. GStreamer's own pools discard
// memory that buffer copies share. Frames are acquired on one thread.
#pragma once

#include "native/base/gst_ptr.h"

#include <gst/video/video.h>

#include <vector>

namespace nestri {

class FramePool {
 public:
  FramePool(int widthPx, int heightPx, int framerateFps, const std::string& format = "I420");

  [[nodiscard]] GstCaps* caps() const { return caps_.get(); }
  [[nodiscard]] const GstVideoInfo& info() const { return info_; }
  /// A picture without a timestamp; null where there is no memory.
  BufferPtr take();

 private:
  CapsPtr caps_;
  GstVideoInfo info_{};
  std::vector<MemoryPtr> frames_;
};

}  // namespace nestri
