// SPDX-License-Identifier: Apache-2.0
// One encoder and its webrtcbin, from the frame slot to the socket. It is rebuilt on each encoder restart, while the
// producer and audio keep running.
#pragma once

#include "capture/frame_slot.h"
#include "common/bus_watch.h"
#include "common/counters.h"
#include "common/framing.h"
#include "common/media_types.h"
#include "common/screen_phase.h"
#include "common/timeline.h"
#include "input/data_channels.h"
#include "input/letterbox.h"
#include "key_frames.h"
#include "native/base/error.h"
#include "publish/publisher.h"
#include "publish/video_uplink.h"
#include "video_encoder.h"

#include <gst/app/gstappsrc.h>

#include <atomic>
#include <memory>
#include <optional>

namespace nestri {

class EncoderPipeline final : private VideoEncoder::Owner {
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
    std::function<void()> onSecondKeyFrameRequest;
  };

  /// Builds the pipeline for `encoder` without starting it. Everything in `context` outlives it.
  static Result<std::unique_ptr<EncoderPipeline>> create(const EncoderOptions& encoder, Context context);
  ~EncoderPipeline() override;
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
  void setBitrate(int bitrateKbps) { video_.setBitrate(bitrateKbps); }
  /// Half as many frames come as the encoder was told: each may have twice the bits.
  void setHalved(bool halved) { video_.setHalved(halved); }
  /// Asks the encoder for a key frame. Any thread.
  void requestKeyFrame(KeyFrameReason reason) { video_.requestKeyFrame(reason); }
  /// Sends one audio packet, made for the shared timeline. Any thread.
  void pushAudio(GstSample* sample);

  [[nodiscard]] VideoUplink& uplink() { return *uplink_; }
  [[nodiscard]] Publisher& publisher() { return *publisher_; }
  [[nodiscard]] DataChannels& dataChannels() { return *dataChannels_; }

 private:
  EncoderPipeline(const EncoderOptions& encoder, Context context);

  Result<void> build();
  Result<void> addVideoSection();
  Result<void> linkAudio();
  void onConnection(bool connected);
  void onFeedback(const VideoSender::Feedback& feedback);

  [[nodiscard]] bool isConnected() const override { return connected_.load(); }
  bool send(const VideoUplink::Part& part) override;
  void onFirstFrame(const GstCaps* caps) override;
  void onCapturedSize(FrameSize size) override;
  void onEncodedSize(FrameSize size) override;

  // webrtcbin's own pattern; given to it, so that the MID extension can be filled before the offer exists.
  static constexpr const char* kVideoMid = "video0";
  static constexpr const char* kAudioMid = "audio1";

  const EncoderOptions encoderOptions_;
  const Context context_;
  VideoEncoder video_;
  /// Before the pipeline, whose threads use it.
  std::optional<VideoUplink> uplink_;
  ObjectPtr<GstElement> pipeline_;
  std::optional<BusWatch> watch_;
  std::unique_ptr<Publisher> publisher_;
  std::unique_ptr<DataChannels> dataChannels_;
  ObjectPtr<GstAppSrc> audioSource_;
  /// Of webrtcbin, which gets only these caps through it.
  ObjectPtr<GstPad> videoInput_;
  CapsPtr videoCaps_;
  bool stopped_ = false;
  std::atomic<bool> retired_{false};
  std::atomic<bool> connected_{false};
};

}  // namespace nestri
