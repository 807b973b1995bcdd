// SPDX-License-Identifier: Apache-2.0
// Everything that passes between the gateway and one app over UDP. The caller supplies time, datagrams and the room.
// For one thread.
#pragma once

#include "control/app_input.h"
#include "control/enet_link.h"
#include "control/line_meter.h"
#include "media/audio_packer.h"
#include "media/size_gate.h"
#include "media/video_packer.h"
#include "route.h"

namespace nestri::gateway {

/// A StreamEvent of src/media/media.ts, or the reply to an offer. src/media/main.ts gives it its shape.
struct Event {
  const char* type;
  std::string text;
  std::vector<std::pair<const char*, double>> numbers;
};

/// StreamFormat of src/media/media.ts.
struct StreamFormat {
  int packetBytes, audioPacketMs, widthPx, heightPx;
  bool addsSilentStream = false;
  SizeGate sizeGate;
};

class AppSession {
 public:
  struct Outlets {
    std::function<void(const Path&, std::span<const Data>)> toApp;
    InputSender::Send toRoom;
    std::function<void()> requestKeyFrame;
    std::function<void(Event)> emit;
    std::function<int64_t()> nowUs;
  };

  AppSession(const Key& key, uint32_t keyId, Route& route, Outlets outlets);

  /// Only the first call counts, because counters must not start again.
  void play(const StreamFormat& format);
  void setParity(Parity parity) { parity_ = parity; }
  AppInput& input() { return input_; }

  void takeDatagram(const Path& from, Bytes datagram, int64_t arrivedUs);
  void takeFrame(const Frame& frame);
  void takeOpus(Bytes packet);
  /// Asks the room until one has been sent.
  void requestKeyFrame() { wantsKeyFrame_ = true; }

  /// Releases held input and says goodbye. The event `ended` is the last.
  /// After a normal end an app shows no error, and may be set to quit the game.
  void end(std::string reason, bool isNormal = false);
  /// Sends what is due; call it after anything else. Returns the time of the next call, or nothing once all is over.
  std::optional<int64_t> tick();

 private:
  struct Counts {
    int64_t frames, frameBytes, videoBytes, audioBytes, keyFrameRequests, refusedPackets;
    double lostPackets;
  };

  void onPing(Path& known, const Path& from) const;
  void onControl(const Path& from, Bytes datagram, int64_t arrivedUs);
  void onMessage(const Message& message);
  void sendMessage(const Message& message);
  void serviceControl();
  [[nodiscard]] bool reaches(const Path& path) const;
  int64_t send(const Path& path, std::span<const Data> datagrams) const;
  void sendBurst(int64_t nowUs);
  void checkDeadlines(int64_t nowUs);
  void emitStats();

  const Key key_;
  const uint32_t keyId_;
  Route& route_;
  const Outlets outlets_;
  ControlCipher cipher_;
  AppInput input_;
  LineMeter meter_;
  std::unique_ptr<EnetLink> link_;
  SizeGate sizeGate_;
  std::optional<VideoPacker> video_;
  std::optional<AudioPacker> audio_;
  Path controlPath_, videoPath_, audioPath_;
  Parity parity_;
  std::deque<std::vector<Data>> bursts_;
  Counts counts_{};
  /// Whether the peer at `controlPath_` has shown that it has the key.
  bool isProven_ = false;
  bool wantsKeyFrame_ = true;
  /// The app lacks a frame that the next ones refer to.
  bool hasSkipped_ = true;
  int64_t playedUs_ = 0;
  /// When the control peer connected, or sent its last authentic message.
  int64_t heardUs_ = 0;
  int64_t nextBurstUs_ = 0, nextProbeUs_ = 0, nextKeyFrameUs_ = 0, nextStatsUs_ = 0;
  std::optional<int64_t> endedUs_;
};

}  // namespace nestri::gateway
