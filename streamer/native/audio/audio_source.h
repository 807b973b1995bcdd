// SPDX-License-Identifier: Apache-2.0
// Captures audio and packetizes it as RTP, with Timeline timestamps. It has its own pipeline, so video continues if
// audio fails or is missing, and sequence numbers survive encoder restarts. If the launch text has an appsink
// named `surround`, its packets are sent too, with the SSRC that the text gives them.
#pragma once

#include "common/bus_watch.h"
#include "common/counters.h"
#include "common/media_types.h"
#include "common/timeline.h"
#include "native/base/error.h"

#include <functional>
#include <optional>

namespace nestri {

class AudioSource {
 public:
  /// Takes each packet on the audio's streaming thread. Must not block.
  using PacketSink = std::function<void(GstSample*)>;

  AudioSource(const AudioOptions& options, uint32_t ssrc, const Timeline& timeline, Counters& counters,
              EventSink events, PacketSink packets);
  ~AudioSource();
  AudioSource(const AudioSource&) = delete;
  AudioSource& operator=(const AudioSource&) = delete;

  /// Begins to play; what goes wrong now or later is an `error` event of the part `audio`, never a failure.
  void start();
  /// Closes or reopens the stream from the sound server, which can sleep without it. The payloader keeps running, so
  /// that sequence numbers continue.
  void setCapturing(bool isCapturing);
  /// Returns when its threads have ended. Idempotent.
  void stop();

 private:
  Result<void> build();
  Result<void> play();
  void listenTo(GstElement* sink);

  const AudioOptions options_;
  const uint32_t ssrc_;
  const Timeline& timeline_;
  Counters& counters_;
  const EventSink events_;
  const PacketSink packets_;
  ObjectPtr<GstElement> pipeline_;
  std::optional<BusWatch> watch_;
};

}  // namespace nestri
