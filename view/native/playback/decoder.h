// SPDX-License-Identifier: Apache-2.0
// One decoder in a pipeline of its own, so that it can be replaced while connection and sound go on.
#pragma once

#include "native/receive/pipeline.h"

namespace nestri::view {

class Decoder {
 public:
  /// `launch` is gst-launch text that begins with the caps of the frames. Pictures are I420 or NV12, in system memory.
  Result<void> start(const std::string& launch, OnSample onDecodedFrame, OnError onError);
  /// False = it is of no use without a key frame before it. One thread at a time.
  bool push(GstBuffer* frame, uint32_t rtpTimestamp, int64_t arrivedNs);
  /// Lets it begin with the slices that are there of a frame, if its caps say `alignment=nal`. The picture then has the
  /// time of the first of them. By the same thread.
  void begin(Bytes slices, uint32_t rtpTimestamp, int64_t arrivedNs);
  /// Whether it has so much to do that a frame would be late.
  [[nodiscard]] bool isBehind() const;

  /// Whether a picture comes of `keyFrame`. Blocks.
  static Result<void> trial(const std::string& launch, Bytes keyFrame);

 private:
  struct Begun {
    uint32_t rtpTimestamp = 0;
    size_t bytes = 0;
    int64_t atNs = 0;
  };

  /// Gives up the frame that was begun, if there is one.
  void abandon();
  [[nodiscard]] guint64 waiting() const;

  Pipeline pipeline_;
  ObjectPtr<GstElement> source_;
  bool needsKeyFrame_ = true;
  bool takesSlices_ = false;
  Begun begun_;
};

}  // namespace nestri::view
