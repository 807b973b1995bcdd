// SPDX-License-Identifier: Apache-2.0
// Writes frames and sound to a Matroska file as they arrive, without encoding them again. One thread at a time.
#pragma once

#include "native/receive/pipeline.h"

namespace nestri::view {

struct Recording {
  std::string path;
  /// gst-launch text that begins with the caps of the frames.
  std::string launch;
  bool hasSound = false;
  bool isSurround = false;
};

class Recorder {
 public:
  /// Finishes the file.
  ~Recorder();
  Result<void> start(const Recording& recording, OnError onError);
  /// The file begins with the first key frame.
  void addFrame(GstBuffer* frame, int64_t nowNs);
  void addOpus(GstBuffer* packet, int64_t nowNs);

 private:
  Pipeline pipeline_;
  ObjectPtr<GstElement> video_, audio_;
  int64_t startNs_ = -1;
  /// Times of the last packet of sound: in its connection, and in the file.
  int64_t soundSentNs_ = 0;
  int64_t soundNs_ = 0;
};

}  // namespace nestri::view
