// SPDX-License-Identifier: Apache-2.0
// The elements that scale and encode one rendition. Their streaming thread pulls a frame from the slot only after the
// previous one was sent, so frames never queue up. Nothing is dropped after the encoder.
#pragma once

#include "capture/frame_slot.h"
#include "common/bus_watch.h"
#include "common/counters.h"
#include "common/framing.h"
#include "common/media_types.h"
#include "common/timeline.h"
#include "frame_tracker.h"
#include "gpu_scaler.h"
#include "key_frames.h"
#include "native/base/error.h"
#include "publish/video_uplink.h"

#include <gst/app/gstappsrc.h>

#include <atomic>

namespace nestri {

class VideoEncoder {
 public:
  /// All of it outlives the encoder.
  struct Context {
    const SessionOptions& options;
    const Timeline& timeline;
    FrameSlot& slot;
    Counters& counters;
    KeyFrames& keyFrames;
    const Framing& framing;
  };

  /// Owns the pipeline and takes the encoded frames. Called on streaming threads.
  class Owner {
   public:
    Owner() = default;
    Owner(const Owner&) = delete;
    Owner& operator=(const Owner&) = delete;
    virtual ~Owner() = default;

    [[nodiscard]] virtual bool isConnected() const = 0;
    /// True = the frame is complete.
    virtual bool send(const VideoUplink::Part& part) = 0;
    /// Before each frame enters the pipeline.
    virtual void prepare(RawFrame& /*frame*/) {}
    virtual void onFirstFrame(const GstCaps* /*caps*/) {}
    virtual void onCapturedSize(FrameSize /*size*/) {}
    virtual void onEncodedSize(FrameSize /*size*/) {}
  };

  VideoEncoder(const EncoderOptions& encoder, Context context, Owner& owner);

  /// Adds the elements. `pipeline` must be at NULL again before the encoder is destroyed.
  Result<void> addTo(GstElement* pipeline);
  /// Plays the pipeline. The first frame is a key frame, also of a still screen. Control thread.
  Result<void> start(const BusWatch& watch);
  /// Ends the wait for a frame for good, so that the pipeline can stop.
  void interrupt() { context_.slot.interrupt(taker_); }

  /// Takes effect at the next frame. Any thread, like the following.
  void setBitrate(int bitrateKbps) { bitrateKbps_.store(bitrateKbps); }
  /// Half as many frames come as the encoder was told: each may have twice the bits.
  void setHalved(bool halved) { isHalved_.store(halved); }
  void requestKeyFrame(KeyFrameReason reason);
  /// Frames that were captured earlier are not timed.
  void timeFrom(int64_t since) { tracker_.timeFrom(since); }

 private:
  Result<ObjectPtr<GstElement>> parseBin(const std::string& text, const char* name);
  Result<void> linkSource(GstElement* source);
  Result<void> linkOutlet();
  void addProbes();

  void applyBitrate(const RawFrame& frame, bool opensSession);
  /// Returns whether the stream's size has changed.
  bool applyStreamSize(FrameSize captured);
  void applySourceCaps(CapsPtr caps);
  void push(BufferPtr frame);
  [[nodiscard]] BufferPtr clean(BufferPtr frame) const;
  void awaitEncoder();
  void onNeedData();
  void onEncoded(GstPad* pad, const GstBuffer* buffer);
  void send(GstPad* pad, std::span<GstBuffer* const> buffers);
  void noteSize(GstPad* encoderInput);

  static GstPadProbeReturn encoderInputProbe(GstPad* pad, GstPadProbeInfo* info, gpointer self);
  static GstPadProbeReturn encoderOutputProbe(GstPad* pad, GstPadProbeInfo* info, gpointer self);
  static GstPadProbeReturn outletProbe(GstPad* pad, GstPadProbeInfo* info, gpointer self);

  const EncoderOptions encoderOptions_;
  const Context context_;
  Owner& owner_;
  FrameTracker tracker_;
  GstElement* pipeline_ = nullptr;
  ObjectPtr<GstAppSrc> videoSource_;
  ObjectPtr<GstElement> encoder_;
  /// The encoder, and its payloader if it has one.
  ObjectPtr<GstElement> encoderBin_;
  /// videoscale; null if frames stay on a GPU.
  ObjectPtr<GstElement> cpuScaler_;
  /// The capsfilter behind videoscale; null if frames stay on a GPU.
  ObjectPtr<GstElement> cpuSizeFilter_;
  /// The capsfilter behind a GPU's scaler for uploaded frames; null if there is none.
  ObjectPtr<GstElement> gpuSizeFilter_;
  /// Takes the place of videoscale if frames stay on a GPU.
  std::optional<GpuScaler> gpuScaler_;
  FrameSlot::Taker taker_;
  std::atomic<bool> firstFrameReported_{false};

  /// As asked for.
  std::atomic<int> bitrateKbps_;
  std::atomic<bool> isHalved_{false};
  std::atomic<bool> repeatsBitrate_{false};

  // Touched by the video's streaming thread only.
  double appliedKbps_;
  /// The bitrate for which the rate-control buffer is sized.
  double bufferKbps_;
  FrameSize streamSize_;
  Placement placement_;
  CapsPtr sourceCaps_;
  CapsPtr frameCaps_;
  int64_t pushedCapturedAt_ = -1;
  /// Times in a row that a frame did not leave the encoder without a next one.
  int heldFrames_ = 0;
  /// Of the parts of a frame that have left the encoder so far.
  uint64_t frameBytes_ = 0;
  bool isKeyFrame_ = false;
  int64_t sendingCapturedAt_ = -1;
};

}  // namespace nestri
