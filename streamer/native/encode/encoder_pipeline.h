// SPDX-License-Identifier: Apache-2.0
// One encoder and its webrtcbin, from the frame slot to the socket. It is rebuilt on each encoder restart, while the
// producer and audio keep running. Its streaming thread pulls a frame from the slot only after the previous one was
// sent, so frames never queue up. Nothing is dropped after the encoder.
#pragma once

#include "capture/frame_slot.h"
#include "common/bus_watch.h"
#include "common/counters.h"
#include "common/framing.h"
#include "common/media_types.h"
#include "common/screen_phase.h"
#include "common/timeline.h"
#include "frame_tracker.h"
#include "input/data_channels.h"
#include "input/letterbox.h"
#include "key_frames.h"
#include "native/base/error.h"
#include "publish/publisher.h"
#include "publish/video_uplink.h"

#include <gst/app/gstappsrc.h>

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>

namespace nestri {

class EncoderPipeline {
 public:
  struct Context {
    const SessionOptions& options;
    std::shared_ptr<const Timeline> timeline;
    FrameSlot& slot;
    Counters& counters;
    KeyFrames& keyFrames;
    std::shared_ptr<InputHub> hub;
    std::shared_ptr<EchoTracker> echo;
    std::shared_ptr<ScreenPhase> phase;
    std::shared_ptr<PlayerScreens> screens;
    std::shared_ptr<const Framing> framing;
    std::shared_ptr<Letterbox> letterbox;
    EventSink events;
    /// Synchronisation source of the audio, the same over restarts.
    uint32_t audioSsrc;
  };

  /// Builds the pipeline for `encoder` without starting it. Everything in `context` outlives it.
  static Result<std::unique_ptr<EncoderPipeline>> create(const EncoderOptions& encoder, Context context);
  ~EncoderPipeline();
  EncoderPipeline(const EncoderPipeline&) = delete;
  EncoderPipeline& operator=(const EncoderPipeline&) = delete;

  /// Starts encoding; the offer follows as an event. Control thread.
  Result<void> start();

  /// Returns when none of its threads runs any more. Control thread. Idempotent; what any thread calls later is
  /// ignored.
  void stop();

  /// Another pipeline will take its place: it still sends, but tells nothing any more. Any thread.
  void retire();

  /// Takes effect at the next frame. Any thread.
  void setBitrate(int bitrateKbps);
  /// Half as many frames come as the encoder was told: each may have twice the bits.
  void setHalved(bool halved);
  /// Asks the encoder for a key frame. Any thread.
  void requestKeyFrame(KeyFrameReason reason);
  /// Sends one audio packet, made for the shared timeline. Any thread.
  void pushAudio(GstSample* sample);

  [[nodiscard]] Publisher& publisher() { return *publisher_; }
  [[nodiscard]] DataChannels& dataChannels() { return *dataChannels_; }

 private:
  EncoderPipeline(const EncoderOptions& encoder, Context context);

  Result<void> build();
  Result<ObjectPtr<GstElement>> parseBin(const std::string& text, const char* name);
  Result<void> linkVideo();
  Result<void> linkSource(GstElement* source);
  Result<void> linkOutlet();
  Result<void> linkAudio();
  void addProbes();

  void noteRest(bool isResting);
  void applyBitrate();
  void applyStreamSize();
  void awaitEncoder();
  void onNeedData();
  void onEncoded(GstPad* pad, const GstBuffer* buffer);
  void send(GstPad* pad, std::span<GstBuffer* const> buffers);
  void offerVideo();
  void onConnection(bool connected);
  void onFeedback(const VideoSender::Feedback& feedback);
  void noteSize(GstPad* encoderInput);

  static GstPadProbeReturn encoderInputProbe(GstPad* pad, GstPadProbeInfo* info, gpointer self);
  static GstPadProbeReturn encoderOutputProbe(GstPad* pad, GstPadProbeInfo* info, gpointer self);
  static GstPadProbeReturn outletProbe(GstPad* pad, GstPadProbeInfo* info, gpointer self);

  // webrtcbin's own pattern; given to it, so that the MID extension can be filled before the offer exists.
  static constexpr const char* kVideoMid = "video0";
  static constexpr const char* kAudioMid = "audio1";

  const EncoderOptions encoderOptions_;
  const Context context_;
  FrameTracker tracker_;
  /// Before the pipeline, whose threads use it.
  std::optional<VideoUplink> uplink_;
  ObjectPtr<GstElement> pipeline_;
  std::optional<BusWatch> watch_;
  std::unique_ptr<Publisher> publisher_;
  std::unique_ptr<DataChannels> dataChannels_;
  ObjectPtr<GstAppSrc> videoSource_;
  ObjectPtr<GstAppSrc> audioSource_;
  ObjectPtr<GstElement> encoder_;
  /// The encoder, and its payloader if it has one.
  ObjectPtr<GstElement> encoderBin_;
  /// The capsfilter that sets the stream's size; null if frames stay on a GPU that does not scale them.
  ObjectPtr<GstElement> sizeFilter_;
  /// Of webrtcbin, which gets only these caps through it.
  ObjectPtr<GstPad> videoInput_;
  CapsPtr videoCaps_;
  bool stopped_ = false;
  std::atomic<bool> retired_{false};
  FrameSlot::Taker taker_;
  std::atomic<bool> connected_{false};
  std::atomic<bool> firstFrameReported_{false};

  std::mutex bitrateMutex_;
  /// As asked for.
  int bitrateKbps_;
  bool isHalved_ = false;
  /// Whether the last picture was a repeated one. Written by the video's streaming thread.
  bool isResting_ = false;

  // Touched by the video's streaming thread only.
  FrameSize streamSize_;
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
