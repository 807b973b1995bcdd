// SPDX-License-Identifier: Apache-2.0
// A room's VideoEncoder between a pattern and a decoder, for the doctor's encoder test and a card's trial. The types
// mirror streamer/src/addon/loopback.ts, which documents each field.
#pragma once

#include "capture/painter.h"
#include "capture/pixel_converter.h"
#include "encode/video_encoder.h"
#include "frame_compare.h"
#include "pattern_capture.h"

#include <condition_variable>
#include <vector>

namespace nestri {

struct LoopbackStep {
  FrameSize capture;
  FrameSize stream;
  int bitrateKbps = 0;
  int frames = 0;
  bool requestsKeyFrame = false;
  bool isStill = false;
};

struct LoopbackResult {
  FrameSize decoded;
  double psnrDb = 0;
  double bitrateKbps = 0;
  int keyFrames = 0;
  int wrongTimestamps = 0;
  uint32_t referenceFrames = 0;
  std::string colorimetry;
  Percentiles encodeMs;
};

struct PatternStep {
  FrameSize stream;
  std::optional<Viewport> viewport;
  int frames = 0;
  std::chrono::milliseconds frameTimeout{};
};

struct PatternFrame {
  FrameSize decoded;
  FrameDifference difference;
  double earlierPsnrDb = 0;
  double frameMs = 0;
};

struct PatternResult {
  std::vector<PatternFrame> frames;
  std::string colorimetry;
};

class Loopback final : private VideoEncoder::Owner {
 public:
  /// Uses source, size, frame rate and encoder of `options`. `decoder` is the launch text of decodeClip().
  Loopback(SessionOptions options, std::string decoder);
  ~Loopback() override;
  Loopback(const Loopback&) = delete;
  Loopback& operator=(const Loopback&) = delete;

  /// Encodes the step's frames back to back, and blocks meanwhile. The first call starts the encoder.
  Result<LoopbackResult> run(const LoopbackStep& step);
  /// The same with the trial's pattern. It compares every frame.
  Result<PatternResult> runPattern(const PatternStep& step);

 private:
  struct EncodedFrame {
    BufferPtr buffer;
    int64_t capturedAt;
  };

  [[nodiscard]] bool isConnected() const override { return true; }
  bool send(const VideoUplink::Part& part) override;

  Result<void> prepareStep(const LoopbackStep& step);
  Result<void> start();
  Result<EncodedFrame> encodePainted(bool isStill);
  Result<EncodedFrame> encode(RawFrame frame, std::chrono::milliseconds timeout);
  Result<LoopbackResult> withDecoded(LoopbackResult result) const;

  const SessionOptions options_;
  const std::string decoder_;
  Timeline timeline_;
  FrameSlot slot_{options_.framerateFps};
  Counters counters_;
  KeyFrames keyFrames_;
  Framing framing_;
  VideoEncoder video_{options_.encoder, {options_, timeline_, slot_, counters_, keyFrames_, framing_}, *this};
  ObjectPtr<GstElement> pipeline_;
  BusWatch watch_;
  bool isStarted_ = false;

  FrameSize captureSize_;
  std::unique_ptr<Painter> painter_;
  std::unique_ptr<PixelConverter> converter_;
  SamplePtr source_;
  std::unique_ptr<PatternCapture> pattern_;
  int64_t capturedAt_ = 0;
  std::vector<BufferPtr> sinceKeyFrame_;

  std::mutex mutex_;
  std::condition_variable arrived_;
  BufferPtr parts_;
  std::optional<EncodedFrame> encoded_;
};

}  // namespace nestri
