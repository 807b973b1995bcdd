// SPDX-License-Identifier: Apache-2.0
// Memory for I420 pictures of one size, which is used again once no buffer refers to it: copies of a buffer share its
// memory, which GStreamer's own pools take for a reason to give it away. Pictures are taken on one thread.
#pragma once

#include "native/base/gst_ptr.h"

#include <gst/video/video.h>

#include <vector>

namespace nestri {

class FramePool {
 public:
  FramePool(int widthPx, int heightPx, int framerateFps);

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
