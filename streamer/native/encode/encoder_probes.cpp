// SPDX-License-Identifier: Apache-2.0
// The part of VideoEncoder that runs on streaming threads, once per frame or packet.
#include "bitstream/clean_frame.h"
#include "common/caps_edit.h"
#include "common/frame_parts.h"
#include "video_encoder.h"

#include <gst/video/video.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>
#include <vector>

namespace nestri {
namespace {

/// A buffer's timestamp as running time, which is the Timeline's, whatever offset an element added.
int64_t runningTimeOf(GstPad* pad, const GstBuffer* buffer) {
  const EventPtr event(gst_pad_get_sticky_event(pad, GST_EVENT_SEGMENT, 0));
  if (!event)
    return -1;
  const GstSegment* segment = nullptr;
  gst_event_parse_segment(event.get(), &segment);
  const guint64 runningTime = gst_segment_to_running_time(segment, GST_FORMAT_TIME, GST_BUFFER_PTS(buffer));
  return GST_CLOCK_TIME_IS_VALID(runningTime) ? static_cast<int64_t>(runningTime) : -1;
}

void setRunningTime(GstPad* pad, GstBuffer* buffer, int64_t runningTime) {
  const EventPtr event(gst_pad_get_sticky_event(pad, GST_EVENT_SEGMENT, 0));
  if (!event)
    return;
  const GstSegment* segment = nullptr;
  gst_event_parse_segment(event.get(), &segment);
  GST_BUFFER_PTS(buffer) = gst_segment_position_from_running_time(segment, GST_FORMAT_TIME, runningTime);
  GST_BUFFER_DTS(buffer) = GST_BUFFER_PTS(buffer);
}

/// Whether scaling one size to the other needs no bars. Scaled sides are rounded to even numbers.
bool hasSameShape(FrameSize from, FrameSize to) {
  constexpr double kRoundingShare = 0.005;
  const double ratio = static_cast<double>(from.widthPx) * to.heightPx / from.heightPx / to.widthPx;
  return std::abs(ratio - 1) <= kRoundingShare;
}

void setFilterSize(GstElement* filter, FrameSize size) {
  if (filter == nullptr)
    return;
  if (const CapsPtr caps = filterCapsOf(filter); sizeOf(caps.get()) != size)
    g_object_set(filter, "caps", withSize(caps.get(), size).get(), nullptr);
}

ColourDescription colourDescriptionAt(GstPad* pad) {
  const CapsPtr caps(gst_pad_get_current_caps(pad));
  GstVideoInfo info;
  if (!caps || gst_video_info_from_caps(&info, caps.get()) == FALSE)
    return {};
  return {.primaries = gst_video_color_primaries_to_iso(info.colorimetry.primaries),
          .transfer = gst_video_transfer_function_to_iso(info.colorimetry.transfer),
          .matrix = gst_video_color_matrix_to_iso(info.colorimetry.matrix),
          .isFullRange = info.colorimetry.range == GST_VIDEO_COLOR_RANGE_0_255};
}

}  // namespace

/// Between two frames, so that none of the old size is on its way. The encoder continues with a key frame.
bool VideoEncoder::applyStreamSize(FrameSize captured) {
  const FrameSize size = context_.framing.stream();
  // The CPU adds bars, because Mesa's VA-API scaler does not clear what lies around the picture.
  const bool isPlain = !context_.options.isPixelArt && context_.options.shapeWidth == 0 && hasSameShape(captured, size);
  setFilterSize(cpuSizeFilter_.get(), gpuSizeFilter_ && isPlain ? captured : size);
  setFilterSize(gpuSizeFilter_.get(), size);
  return std::exchange(streamSize_, size) != size;
}

void VideoEncoder::applySourceCaps(CapsPtr caps) {
  const SessionOptions& options = context_.options;
  placement_ = placementOf(options, sizeOf(caps.get()), streamSize_);
  CapsPtr offered = withFramerate(caps.get(), options.framerateFps);
  if (gpuScaler_) {
    offered = withSize(offered.get(), streamSize_);
  } else {
    gst_caps_set_simple(offered.get(), "pixel-aspect-ratio", GST_TYPE_FRACTION, placement_.pixelWidth,
                        placement_.pixelHeight, nullptr);
    if (options.isPixelArt)
      gst_util_set_object_arg(G_OBJECT(cpuScaler_.get()), "method",
                              placement_.isSharp ? "nearest-neighbour" : "bilinear");
  }
  gst_app_src_set_caps(videoSource_.get(), offered.get());
  sourceCaps_ = std::move(caps);
  owner_.onCapturedSize(placement_.shown);
}

/// NVENC takes up to five frames before it blocks, which would be five frames of delay when it is too slow.
void VideoEncoder::awaitEncoder() {
  constexpr std::chrono::milliseconds kLimit{250};
  // An encoder that looks ahead gives nothing until it gets more.
  constexpr int kMostHeldFrames = 3;
  if (!owner_.isConnected())
    return;
  const auto limit = heldFrames_ < kMostHeldFrames ? kLimit : std::chrono::milliseconds::zero();
  heldFrames_ = tracker_.awaitEncoded(pushedCapturedAt_, limit) ? 0 : std::min(kMostHeldFrames, heldFrames_ + 1);
}

void VideoEncoder::onNeedData() {
  awaitEncoder();
  std::optional<RawFrame> frame = context_.slot.take(taker_);
  if (!frame)
    return;
  owner_.prepare(*frame);
  pushedCapturedAt_ = frame->capturedAt;
  const bool isResized = applyStreamSize(sizeOf(frame->caps.get()));
  applyBitrate(*frame, isResized || !sourceCaps_);
  if (isResized || sourceCaps_.get() != frame->caps.get())
    applySourceCaps(std::move(frame->caps));
  push(std::move(frame->buffer));
}

void VideoEncoder::push(BufferPtr frame) {
  auto fitted = gpuScaler_ ? gpuScaler_->fit(std::move(frame), sourceCaps_.get(), placement_) : std::move(frame);
  if (fitted)
    gst_app_src_push_buffer(videoSource_.get(), fitted->release());
  else
    GST_ELEMENT_ERROR(videoSource_.get(), RESOURCE, FAILED, ("%s", fitted.error().message.c_str()), (nullptr));
}

GstPadProbeReturn VideoEncoder::encoderInputProbe(GstPad* pad, GstPadProbeInfo* info, gpointer self) {
  auto& video = *static_cast<VideoEncoder*>(self);
  const int64_t capturedAt = runningTimeOf(pad, GST_PAD_PROBE_INFO_BUFFER(info));
  video.tracker_.enteredEncoder(capturedAt, video.context_.timeline.now());
  video.noteSize(pad);
  return GST_PAD_PROBE_OK;
}

void VideoEncoder::noteSize(GstPad* encoderInput) {
  CapsPtr caps(gst_pad_get_current_caps(encoderInput));
  if (!caps || caps.get() == frameCaps_.get())
    return;
  owner_.onEncodedSize(sizeOf(caps.get()));
  frameCaps_ = std::move(caps);
}

GstPadProbeReturn VideoEncoder::encoderOutputProbe(GstPad* pad, GstPadProbeInfo* info, gpointer self) {
  auto& video = *static_cast<VideoEncoder*>(self);
  if (video.encoderOptions_.cleansFrames)
    info->data = video.clean(BufferPtr(GST_PAD_PROBE_INFO_BUFFER(info))).release();
  if (video.encoderOptions_.restoresTimestamps) {
    info->data = gst_buffer_make_writable(GST_PAD_PROBE_INFO_BUFFER(info));
    setRunningTime(pad, GST_PAD_PROBE_INFO_BUFFER(info), video.pushedCapturedAt_);
  }
  video.onEncoded(pad, GST_PAD_PROBE_INFO_BUFFER(info));
  return GST_PAD_PROBE_OK;
}

BufferPtr VideoEncoder::clean(BufferPtr frame) const {
  const ColourDescription colours = colourDescriptionAt(staticPad(encoder_.get(), "sink").get());
  std::vector<uint8_t> bytes;
  withBytes(frame.get(), [&](Bytes original) { bytes = cleanFrame(original, encoderOptions_.codec, colours); });
  if (bytes.empty())
    return frame;
  BufferPtr cleaned(gst_buffer_new_memdup(bytes.data(), bytes.size()));
  gst_buffer_copy_into(cleaned.get(), frame.get(), GST_BUFFER_COPY_METADATA, 0, -1);
  if (encoderOptions_.codec == "h265" && isH265Idr(bytes))
    GST_BUFFER_FLAG_UNSET(cleaned.get(), GST_BUFFER_FLAG_DELTA_UNIT);
  return cleaned;
}

void VideoEncoder::onEncoded(GstPad* pad, const GstBuffer* buffer) {
  const CapsPtr caps(gst_pad_get_current_caps(pad));
  // With the first part: it waits for the connection, and so do the others.
  if (!firstFrameReported_.exchange(true))
    owner_.onFirstFrame(caps.get());
  // GStreamer says it of the first part alone.
  if (frameBytes_ == 0)
    isKeyFrame_ = !GST_BUFFER_FLAG_IS_SET(buffer, GST_BUFFER_FLAG_DELTA_UNIT);
  frameBytes_ += gst_buffer_get_size(const_cast<GstBuffer*>(buffer));
  if (!endsFrame(caps.get(), buffer))
    return;
  const int64_t capturedAt = runningTimeOf(pad, buffer);
  const auto encoded = tracker_.leftEncoder(capturedAt, context_.timeline.now(), std::exchange(frameBytes_, 0));
  context_.keyFrames.cameOut(isKeyFrame_, encoded.enteredAt);
  if (isKeyFrame_)
    context_.slot.noteKeyFrame(context_.timeline.now());
}

GstPadProbeReturn VideoEncoder::outletProbe(GstPad* pad, GstPadProbeInfo* info, gpointer self) {
  auto& video = *static_cast<VideoEncoder*>(self);
  if ((GST_PAD_PROBE_INFO_TYPE(info) & GST_PAD_PROBE_TYPE_BUFFER_LIST) == 0) {
    video.send(pad, std::array{GST_PAD_PROBE_INFO_BUFFER(info)});
    return GST_PAD_PROBE_DROP;
  }
  GstBufferList* list = GST_PAD_PROBE_INFO_BUFFER_LIST(info);
  std::vector<GstBuffer*> buffers(gst_buffer_list_length(list));
  for (guint i = 0; i < buffers.size(); ++i)
    buffers[i] = gst_buffer_list_get(list, i);
  if (!buffers.empty())
    video.send(pad, buffers);
  return GST_PAD_PROBE_DROP;
}

void VideoEncoder::send(GstPad* pad, std::span<GstBuffer* const> buffers) {
  const int64_t capturedAt = runningTimeOf(pad, buffers[0]);
  const bool beginsFrame = capturedAt >= 0 && std::exchange(sendingCapturedAt_, capturedAt) != capturedAt;
  const CapsPtr caps(gst_pad_get_current_caps(pad));
  if (owner_.send({.buffers = buffers,
                   .arePackets = !encoderOptions_.payloader.empty(),
                   .beginsFrame = beginsFrame,
                   .endsFrame = endsFrame(caps.get(), buffers[0]),
                   .capturedAt = sendingCapturedAt_})) {
    tracker_.sent(sendingCapturedAt_, context_.timeline.now());
  }
}

}  // namespace nestri
