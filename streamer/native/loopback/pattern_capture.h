// SPDX-License-Identifier: Apache-2.0
// Captures the trial's pattern as a room captures its desktop: from a compositor, or, for other sources than `wayland`,
// from memory as from an X server. For one thread.
#pragma once

#include "capture/producer.h"
#include "pattern_window.h"

namespace nestri {

class PatternCapture {
 public:
  struct Frame {
    RawFrame captured;
    /// What the viewport shows, in I420.
    SamplePtr expected;
  };

  /// `timeline` and `framing` outlive it.
  PatternCapture(const SessionOptions& options, const Timeline& timeline, const Framing& framing);
  PatternCapture(const PatternCapture&) = delete;
  PatternCapture& operator=(const PatternCapture&) = delete;
  ~PatternCapture() = default;

  /// Draws the next pattern and waits for its capture.
  Result<Frame> next();

 private:
  Result<RawFrame> fromMemory(const std::vector<uint32_t>& pixels);
  Result<RawFrame> fromCompositor(const std::vector<uint32_t>& pixels);
  Result<RawFrame> awaitRedrawn();
  void onEvent(const Event& event);

  const SessionOptions options_;
  const FrameSize size_{options_.widthPx, options_.heightPx};
  const Timeline& timeline_;
  const Framing& framing_;
  ScreenConverter reference_{options_.framerateFps};
  ScreenConverter converter_{options_.framerateFps, options_.encoder.format};

  FrameSlot slot_{options_.framerateFps};
  FrameSlot::Taker taker_;
  ScreenPhase phase_;
  Counters counters_;
  /// Written before `taker_` is interrupted, and read after that.
  std::string error_;
  const EventSink events_ = [this](const Event& event) { onEvent(event); };
  std::optional<Viewport> capturedViewport_;
  std::unique_ptr<PatternWindow> window_;
  std::unique_ptr<Producer> producer_;
};

}  // namespace nestri
