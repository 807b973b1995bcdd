// SPDX-License-Identifier: Apache-2.0
#include "loopback.h"

#include "bitstream/clean_frame.h"
#include "clip_decoder.h"
#include "common/caps_edit.h"
#include "frame_compare.h"
#include "native/rtp/h264_payloads.h"

#include <utility>

namespace nestri {
namespace {

/// The last of `patterns` is the frame's own.
void compareWithPatterns(PatternFrame& frame, GstSample* decoded, std::span<const SamplePtr> patterns) {
  // Another pattern scores about 10 dB.
  constexpr double kSamePatternDb = 20;
  frame.decoded = sizeOf(gst_sample_get_caps(decoded));
  frame.difference = compareFrames(patterns.back().get(), decoded);
  if (frame.difference.psnrDb >= kSamePatternDb)
    return;
  for (const SamplePtr& earlier : patterns.first(patterns.size() - 1))
    frame.earlierPsnrDb = std::max(frame.earlierPsnrDb, compareFrames(earlier.get(), decoded).psnrDb);
}

}  // namespace

Loopback::Loopback(SessionOptions options, std::string decoder)
    : options_(std::move(options)), decoder_(std::move(decoder)),
      pipeline_(GST_ELEMENT(gst_object_ref_sink(gst_pipeline_new("loopback")))),
      watch_(pipeline_.get(), [](const BusReport&) {}) {}

Loopback::~Loopback() {
  video_.interrupt();
  gst_element_set_state(pipeline_.get(), GST_STATE_NULL);
}

Result<LoopbackResult> Loopback::run(const LoopbackStep& step) {
  if (auto prepared = prepareStep(step); !prepared)
    return std::unexpected(prepared.error());
  LoopbackResult result;
  // Rate control gets the first half to settle.
  const int measuredFrames = (step.frames + 1) / 2;
  for (int left = step.frames; left > 0; --left) {
    auto frame = encodePainted(step.isStill);
    if (!frame)
      return std::unexpected(frame.error());
    if (std::abs(frame->capturedAt - capturedAt_) > GST_MSECOND)
      ++result.wrongTimestamps;
    if (left <= measuredFrames) {
      const double kbits = static_cast<double>(gst_buffer_get_size(frame->buffer.get())) * 8 / 1000;
      result.bitrateKbps += kbits * options_.framerateFps / measuredFrames;
    }
    if (!GST_BUFFER_FLAG_IS_SET(frame->buffer.get(), GST_BUFFER_FLAG_DELTA_UNIT)) {
      ++result.keyFrames;
      sinceKeyFrame_.clear();
    }
    sinceKeyFrame_.push_back(std::move(frame->buffer));
  }
  result.encodeMs = counters_.encodeTimes.take();
  return withDecoded(result);
}

Result<PatternResult> Loopback::runPattern(const PatternStep& step) {
  framing_.set(step.stream, step.viewport);
  if (!pattern_) {
    pattern_ = std::make_unique<PatternCapture>(options_, timeline_, framing_);
    if (auto started = start(); !started)
      return std::unexpected(started.error());
  }
  PatternResult result;
  std::vector<SamplePtr> expected;
  for (int index = 0; index < step.frames; ++index) {
    auto frame = pattern_->next();
    if (!frame)
      return std::unexpected(frame.error());
    const int64_t drawnAt = frame->captured.capturedAt;
    auto encoded = encode(std::move(frame->captured), step.frameTimeout);
    if (!encoded)
      return std::unexpected(encoded.error());
    result.frames.push_back({.frameMs = static_cast<double>(timeline_.now() - drawnAt) / GST_MSECOND});
    expected.push_back(std::move(frame->expected));
    if (index == 0 && !GST_BUFFER_FLAG_IS_SET(encoded->buffer.get(), GST_BUFFER_FLAG_DELTA_UNIT))
      sinceKeyFrame_.clear();
    sinceKeyFrame_.push_back(std::move(encoded->buffer));
  }
  const auto clip = decodeClip(decoder_, sinceKeyFrame_, expected.size());
  if (!clip)
    return std::unexpected(clip.error());
  result.colorimetry = clip->colorimetry;
  for (size_t index = 0; index < expected.size(); ++index)
    compareWithPatterns(result.frames[index], clip->frames[index].get(), std::span(expected).first(index + 1));
  return result;
}

Result<void> Loopback::prepareStep(const LoopbackStep& step) {
  if (std::exchange(captureSize_, step.capture) != step.capture) {
    painter_ = std::make_unique<Painter>(step.capture.widthPx, step.capture.heightPx, options_.framerateFps);
    converter_ = std::make_unique<PixelConverter>(painter_->caps(), options_.encoder.format);
    source_.reset();
  }
  framing_.set(step.stream, std::nullopt);
  video_.setBitrate(step.bitrateKbps);
  // A room drops frames. This gap shows an element that counts frames instead of keeping their timestamps.
  capturedAt_ += slot_.paceNs();
  if (std::exchange(isStarted_, true)) {
    if (step.requestsKeyFrame)
      video_.requestKeyFrame(KeyFrameReason::request);
    return {};
  }
  return start();
}

Result<void> Loopback::start() {
  timeline_.apply(pipeline_.get());
  const auto added = video_.addTo(pipeline_.get());
  return added ? video_.start(watch_) : added;
}

Result<Loopback::EncodedFrame> Loopback::encodePainted(bool isStill) {
  constexpr std::chrono::seconds kFrameTimeout{10};
  if (!isStill || !source_) {
    const auto painted = painter_->paint();
    if (!painted)
      return std::unexpected(painted.error());
    source_.reset(gst_sample_new(painted->get(), painter_->caps(), nullptr, nullptr));
  }
  BufferPtr frame = converter_->convert(gst_sample_get_buffer(source_.get()));
  return encode({std::move(frame), share(converter_->caps()), 0, !isStill}, kFrameTimeout);
}

/// Frames get the timestamps of a steady frame rate, however fast they come.
Result<Loopback::EncodedFrame> Loopback::encode(RawFrame frame, std::chrono::milliseconds timeout) {
  using namespace std::chrono_literals;
  capturedAt_ += slot_.paceNs();
  frame.buffer.reset(gst_buffer_make_writable(frame.buffer.release()));
  GST_BUFFER_PTS(frame.buffer.get()) = capturedAt_;
  frame.capturedAt = capturedAt_;
  frame.budgetPeriods = 1;
  slot_.put(std::move(frame));

  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::unique_lock lock(mutex_);
  while (watch_.firstError().empty() && std::chrono::steady_clock::now() < deadline) {
    if (auto encoded = std::exchange(encoded_, std::nullopt))
      return std::move(*encoded);
    arrived_.wait_for(lock, 50ms);
  }
  const std::string error = watch_.firstError();
  if (!error.empty())
    return fail("ERR_PIPELINE", error);
  return fail("ERR_PIPELINE", "the encoder returned no frame within " + std::to_string(timeout / 1s) + " s");
}

bool Loopback::send(const VideoUplink::Part& part) {
  const std::scoped_lock lock(mutex_);
  for (const GstBuffer* buffer : part.buffers) {
    GstBuffer* copy = gst_buffer_copy_deep(buffer);
    parts_.reset(parts_ ? gst_buffer_append(parts_.release(), copy) : copy);
  }
  if (part.endsFrame) {
    encoded_ = EncodedFrame{std::move(parts_), part.capturedAt};
    arrived_.notify_one();
  }
  return part.endsFrame;
}

Result<LoopbackResult> Loopback::withDecoded(LoopbackResult result) const {
  const auto clip = decodeClip(decoder_, sinceKeyFrame_, 1);
  if (!clip)
    return std::unexpected(clip.error());
  result.decoded = sizeOf(gst_sample_get_caps(clip->frames.back().get()));
  result.psnrDb = compareFrames(source_.get(), clip->frames.back().get()).psnrDb;
  result.colorimetry = clip->colorimetry;
  withBytes(sinceKeyFrame_.front().get(), [&](Bytes keyFrame) {
    for (const Bytes unit : nalUnitsOf(keyFrame)) {
      if (options_.encoder.codec == "h264" && h264TypeOf(unit) == kH264SpsType)
        result.referenceFrames = h264ReferenceFrames(unit);
    }
  });
  return result;
}

}  // namespace nestri
