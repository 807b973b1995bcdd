// SPDX-License-Identifier: Apache-2.0
#include "pattern_capture.h"

#include "tile_pattern.h"

#include <utility>

namespace nestri {
namespace {

/// At the stream's rate the producer would hold frames back, which would count as their time.
SessionOptions unpaced(SessionOptions options) {
  constexpr int kFasterThanTheOutputFps = 125;
  options.framerateFps = kFasterThanTheOutputFps;
  return options;
}

}  // namespace

PatternCapture::PatternCapture(const SessionOptions& options, const Timeline& timeline, const Framing& framing)
    : options_(unpaced(options)), timeline_(timeline), framing_(framing) {}

Result<PatternCapture::Frame> PatternCapture::next() {
  const std::vector<uint32_t> pixels = nextTilePattern(size_);
  reference_.setViewport(framing_.viewport());
  const BufferPtr expected = reference_.convert(screenOf(pixels, size_));
  if (!expected)
    return fail("ERR_SOURCE", "there is no memory for the pattern");
  auto captured = options_.source.kind == SourceOptions::Kind::wayland ? fromCompositor(pixels) : fromMemory(pixels);
  if (!captured)
    return std::unexpected(captured.error());
  return Frame{std::move(*captured), SamplePtr(gst_sample_new(expected.get(), reference_.caps(), nullptr, nullptr))};
}

Result<RawFrame> PatternCapture::fromMemory(const std::vector<uint32_t>& pixels) {
  const int64_t capturedAt = timeline_.now();
  converter_.setViewport(framing_.viewport());
  BufferPtr frame = converter_.convert(screenOf(pixels, size_));
  if (!frame)
    return fail("ERR_SOURCE", "there is no memory for the pattern");
  return RawFrame{std::move(frame), share(converter_.caps()), capturedAt};
}

Result<RawFrame> PatternCapture::fromCompositor(const std::vector<uint32_t>& pixels) {
  if (!window_) {
    auto opened = PatternWindow::open(options_.source.display, size_);
    if (!opened)
      return std::unexpected(opened.error());
    window_ = std::move(*opened);
  }
  if (auto shown = window_->show(pixels); !shown)
    return std::unexpected(shown.error());
  if (!producer_) {
    producer_ = makeProducer({options_, timeline_, slot_, phase_, framing_, counters_, events_});
    if (auto started = producer_->start(); !started)
      return std::unexpected(started.error());
  }
  // The producer may finish one more frame before it sees a new viewport.
  if (std::exchange(capturedViewport_, framing_.viewport()) != framing_.viewport()) {
    if (auto skipped = awaitRedrawn(); !skipped)
      return skipped;
  }
  return awaitRedrawn();
}

/// Only a frame that is drawn from now on is sure to have the newest pattern.
Result<RawFrame> PatternCapture::awaitRedrawn() {
  const int64_t since = timeline_.now();
  uint64_t overtaken = slot_.overtaken();
  window_->redraw();
  while (auto frame = slot_.take(taker_)) {
    if (frame->changed && frame->capturedAt >= since)
      return std::move(*frame);
    // On a busy machine, a repetition can replace the frame before it is taken.
    if (const uint64_t now = slot_.overtaken(); std::exchange(overtaken, now) != now)
      window_->redraw();
  }
  return fail("ERR_SOURCE", error_);
}

void PatternCapture::onEvent(const Event& event) {
  if (const auto* error = std::get_if<ErrorEvent>(&event)) {
    error_ = error->message;
    slot_.interrupt(taker_);
  }
}

}  // namespace nestri
