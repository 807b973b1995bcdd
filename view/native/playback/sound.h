// SPDX-License-Identifier: Apache-2.0
// Audio playback and microphone capture.
#pragma once

#include "native/receive/pipeline.h"
#include "sound_trimmer.h"

#include <SDL.h>

namespace nestri::view {

/// Plays at once. What waits grows when the network is uneven, and shrinks again when it is not.
class Speaker {
 public:
  Result<void> open();
  /// Whether the default device has speakers for 5.1. SDL_AUDIO_CHANNELS overrides what the sound server reports.
  static bool hasSurround();
  /// 48 kHz, 16 bits, stereo or 5.1; the device is reopened if that changes. One thread at a time.
  void play(Bytes samples, int channels);
  std::atomic<bool> isMuted{false};

 private:
  Result<void> openDevice(int channels);

  SDL_AudioDeviceID device_ = 0;
  int channels_ = 0;
  SoundTrimmer trimmer_;
};

/// Listens for as long as it exists.
class Microphone {
 public:
  ~Microphone();
  /// `onPacket` gets 20 ms of Opus, on a thread of GStreamer.
  Result<void> open(std::function<void(Bytes)> onPacket, OnError onError);

 private:
  Pipeline pipeline_;
  ObjectPtr<GstElement> source_;
  SDL_AudioDeviceID device_ = 0;
};

}  // namespace nestri::view
