// SPDX-License-Identifier: Apache-2.0
// The second rendition: another encoder of the same captured frames, which exists only between start() and stop(). It
// has its own slot, pipeline and thread, and sends on the connection of the first. Its errors have the part `second`.
#pragma once

#include "video_encoder.h"

#include <atomic>
#include <memory>

namespace nestri {

class SecondRendition {
 public:
  /// All arguments outlive it. `captured` is the slot that the producer fills.
  SecondRendition(const SessionOptions& options, const Timeline& timeline, FrameSlot& captured,
                  const EventSink& events);
  ~SecondRendition();
  SecondRendition(const SecondRendition&) = delete;
  SecondRendition& operator=(const SecondRendition&) = delete;

  /// Replaces a running encoder, and begins with a key frame. `uplink` must live until stop(). Control thread.
  Result<void> start(const EncoderOptions& encoder, VideoUplink& uplink);
  /// Frees the encoder, its thread and its frames. Idempotent. Control thread.
  void stop();
  /// Stops only if it sends on `uplink`. Control thread.
  void leave(const VideoUplink& uplink);

  /// Applies from the next frame, also to an encoder that starts later. Any thread, like the following.
  void setTarget(int bitrateKbps, FrameSize size);
  void pause(std::chrono::milliseconds duration) { slot_.pause(duration); }
  void requestKeyFrame();
  /// Counts since the session was opened.
  [[nodiscard]] SecondStats stats() const;

 private:
  class Pipeline;

  const SessionOptions& options_;
  const Timeline& timeline_;
  FrameSlot& captured_;
  const EventSink& events_;
  FrameSlot slot_;
  Framing framing_;
  Counters counters_;
  KeyFrames keyFrames_;

  /// Control thread only.
  std::unique_ptr<Pipeline> pipeline_;

  // The pipeline's own thread applies these, because an encoder's setters may wait for its current frame.
  std::atomic<int> bitrateKbps_{0};
  std::atomic<bool> wantsKeyFrame_{false};
};

}  // namespace nestri
