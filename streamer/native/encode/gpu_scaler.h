// SPDX-License-Identifier: Apache-2.0
// Crops, scales and letterboxes frames that stay on a GPU, in one OpenGL ES draw call from DMA-BUF to DMA-BUF. The
// encoders' own elements cannot: GStreamer's OpenGL elements do not crop, and Mesa's VA-API scaler neither clears the
// bars nor keeps pixel art sharp. For one thread at a time.
#pragma once

#include "capture/gl_context.h"
#include "capture/gpu_frames.h"
#include "placement.h"

#include <memory>
#include <string>
#include <vector>

namespace nestri {

class GpuScaler {
 public:
  /// The GPU is opened for the first frame that needs drawing.
  explicit GpuScaler(std::string renderNode) : renderNode_(std::move(renderNode)) {}

  /// Returns `frame` itself if it is the stream's frame already, or else a finished drawing with its timestamp, format
  /// and modifier. The result is not written to before the next call, because a GPU may read it until it is encoded.
  Result<BufferPtr> fit(BufferPtr frame, const GstCaps* caps, const Placement& place);

 private:
  Result<void> open();
  Result<const GpuFrame*> freeTarget(const GpuFrame& source, FrameSize size);
  Result<BufferPtr> redraw(const GpuFrame& source, const Viewport& from, const Placement& place);

  const std::string renderNode_;
  std::unique_ptr<GpuAllocator> allocator_;
  std::unique_ptr<GlContext> gl_;
  bool hasProgram_ = false;
  std::vector<GpuFrame> targets_;
  MemoryPtr lastResult_;
};

}  // namespace nestri
