// SPDX-License-Identifier: Apache-2.0
// One room's media: a producer, an encoder pipeline (two while one replaces the other), audio and input. Two kinds of
// callers:
// - control: start, setAnswer, restartEncoder, replaceEncoder, leaveOldEncoder, startSecond, setWatched, close; one
//   thread, they may wait
// - any: the others; they return at once
// Events come from streaming threads and stop when close() has returned.
#pragma once

#include "audio/audio_source.h"
#include "audio/voices.h"
#include "capture/frame_slot.h"
#include "capture/producer.h"
#include "common/counters.h"
#include "common/interrupt.h"
#include "common/media_types.h"
#include "common/screen_phase.h"
#include "common/timeline.h"
#include "encode/encoder_pipeline.h"
#include "encode/key_frames.h"
#include "encode/second_rendition.h"
#include "gamepad/gamepad_client.h"
#include "input/clipboard.h"
#include "input/echo_tracker.h"
#include "input/input_hub.h"
#include "input/letterbox.h"
#include "native/base/error.h"

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace nestri {

class Session {
 public:
  Session(SessionOptions options, EventSink events);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  /// Starts input, audio, producer and encoder. On failure everything is stopped again.
  Result<void> start();
  /// The relay's answer to the newest offer.
  Result<void> setAnswer(const std::string& sdp);
  /// Replaces encoder and webrtcbin; capture and audio go on. On failure there is no encoder until the next attempt.
  Result<void> restartEncoder(const EncoderOptions& encoder);
  /// Makes new ones beside encoder and webrtcbin, which go on until leaveOldEncoder(): the pictures take turns.
  Result<void> replaceEncoder(const EncoderOptions& encoder);
  void leaveOldEncoder();
  /// Starts the second rendition on the newest connection. It ends with that connection at the latest.
  Result<void> startSecond(const EncoderOptions& encoder);
  [[nodiscard]] SecondRendition& second() { return second_; }
  /// While it is false, neither video nor sound is captured, except for a requested key frame. True at first.
  void setWatched(bool watched);
  /// Ends everything. Idempotent.
  void close();

  void setBitrate(int bitrateKbps);
  void pause(std::chrono::milliseconds duration) { slot_.pause(duration); }
  /// Half the frames, each with twice the bits.
  void setHalved(bool halved);
  /// The stream's size and the part of the desktop that it shows, from the next frame on.
  void setFraming(FrameSize stream, std::optional<Viewport> viewport);
  /// While it is on, the pointer of an X server comes as events and is left out of the frames.
  void sendPointer(bool isOn) { framing_->sendPointer(isOn); }
  /// The window sizes that players have reported since the last call.
  [[nodiscard]] std::map<std::string, FrameSize> takePlayerScreens() { return screens_->take(); }
  void requestKeyFrame(KeyFrameReason reason);
  /// Messages on that SCTP stream are input of `viewer` until the stream ends. Streams end with their encoder pipeline.
  void addInputStream(const std::string& viewer, int streamId);
  void removeInputStream(int streamId);
  void releaseInput(std::string_view viewer);
  /// Viewers who have neither keyboard nor mouse. Replaces the list before.
  void setGamepadsOnly(std::vector<std::string> viewers);
  /// The viewers whose gamepads count. Replaces the list before.
  void setSeats(std::vector<SeatedPlayer> seats);
  /// See InputInjector::layout().
  void setKeyboardLayout(const std::string& name);
  bool injectInput(std::string_view viewer, std::span<const uint8_t> message);
  [[nodiscard]] Stats stats();
  /// Ends a wait of the control thread, because close() is next.
  void interrupt();

 private:
  Result<void> openInput();
  [[nodiscard]] std::shared_ptr<GamepadClient> openGamepads();
  [[nodiscard]] InputHub::Extras openExtras();
  Result<void> startEncoder(const EncoderOptions& encoder);
  void stopEncoder();
  [[nodiscard]] std::shared_ptr<InputHub> inputHub();
  [[nodiscard]] std::shared_ptr<EncoderPipeline> encoder();
  [[nodiscard]] std::shared_ptr<EncoderPipeline> oldEncoder();

  const SessionOptions options_;
  const EventSink events_;
  const std::shared_ptr<const Timeline> timeline_ = std::make_shared<const Timeline>();
  const std::shared_ptr<EchoTracker> echo_ = std::make_shared<EchoTracker>();
  const std::shared_ptr<ScreenPhase> phase_ = std::make_shared<ScreenPhase>();
  const std::shared_ptr<PlayerScreens> screens_ = std::make_shared<PlayerScreens>();
  const std::shared_ptr<Framing> framing_ = std::make_shared<Framing>(FrameSize{options_.widthPx, options_.heightPx});
  const std::shared_ptr<Letterbox> letterbox_ = std::make_shared<Letterbox>(framing_);
  const std::shared_ptr<Interrupt> interrupt_ = std::make_shared<Interrupt>();
  const uint32_t audioSsrc_;
  Counters counters_;
  KeyFrames keyFrames_;
  FrameSlot slot_;
  SecondRendition second_{options_, *timeline_, slot_, events_};
  bool closed_ = false;
  std::unique_ptr<Producer> producer_;
  std::unique_ptr<AudioSource> audio_;

  /// Guards the pointers that callers of any thread follow, not what they point to.
  std::mutex mutex_;
  std::shared_ptr<InputHub> hub_;
  std::shared_ptr<GamepadClient> gamepads_;
  std::unique_ptr<Clipboard> clipboard_;
  Voices voices_;
  /// The hub's counts when it was closed.
  uint64_t lastInputEvents_ = 0;
  uint64_t lastInputRejected_ = 0;
  std::shared_ptr<EncoderPipeline> encoder_;
  /// What replaceEncoder() replaced.
  std::shared_ptr<EncoderPipeline> oldEncoder_;
  /// The newest bitrate asked for: a restarted encoder begins with it.
  std::optional<int> bitrateKbps_;
  bool isHalved_ = false;
};

}  // namespace nestri
