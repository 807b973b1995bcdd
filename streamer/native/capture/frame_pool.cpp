// SPDX-License-Identifier: Apache-2.0
#include "frame_pool.h"

#include <algorithm>
#include <utility>

namespace nestri {

FramePool::FramePool(int widthPx, int heightPx, int framerateFps, const std::string& format)
    : caps_(gst_caps_new_simple("video/x-raw", "format", G_TYPE_STRING, format.c_str(), "width", G_TYPE_INT, widthPx,
                                "height", G_TYPE_INT, heightPx, "framerate", GST_TYPE_FRACTION, framerateFps, 1,
                                "interlace-mode", G_TYPE_STRING, "progressive", "pixel-aspect-ratio", GST_TYPE_FRACTION,
                                1, 1, "colorimetry", G_TYPE_STRING, GST_VIDEO_COLORIMETRY_BT709, "chroma-site",
                                G_TYPE_STRING, "jpeg", nullptr)) {
  gst_video_info_from_caps(&info_, caps_.get());
}

BufferPtr FramePool::take() {
  // More are left over from an encoder that has stopped.
  constexpr int kMaxFreeFrames = 2;
  const auto isFree = [](const MemoryPtr& frame) { return GST_MINI_OBJECT_REFCOUNT_VALUE(frame.get()) == 1; };
  if (std::ranges::count_if(frames_, isFree) > kMaxFreeFrames)
    frames_.erase(std::ranges::find_if(frames_, isFree));
  auto free = std::ranges::find_if(frames_, isFree);
  if (free == frames_.end()) {
    MemoryPtr made(gst_allocator_alloc(nullptr, GST_VIDEO_INFO_SIZE(&info_), nullptr));
    if (!made)
      return nullptr;
    free = frames_.insert(frames_.end(), std::move(made));
  }
  BufferPtr buffer(gst_buffer_new());
  gst_buffer_append_memory(buffer.get(), gst_memory_ref(free->get()));
  return buffer;
}

}  // namespace nestri
