// SPDX-License-Identifier: Apache-2.0
// The data channels of one webrtcbin: the frame echo out, input in. All are negotiated with fixed stream ids, because
// the relay does not speak DCEP.
//
// The echo is a webrtcbin data channel. Input streams are not: webrtcbin refuses negotiated channels with an id above 0
// once it has offered (its limit is never set), and each would cost a thread and two hops. They are taken off sctpdec
// as they appear, and each message goes from its SCTP stream's thread straight to the injector.
#pragma once

#include "common/media_types.h"
#include "common/screen_phase.h"
#include "common/timeline.h"
#include "echo_tracker.h"
#include "gamepad/gamepads.h"
#include "input_hub.h"
#include "native/base/error.h"
#include "native/base/gst_ptr.h"
#include "player_screens.h"

#include <gst/webrtc/webrtc.h>

#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace nestri {

class DataChannels {
 public:
  struct Context {
    std::shared_ptr<InputHub> hub;
    std::shared_ptr<EchoTracker> echo;
    std::shared_ptr<ScreenPhase> phase;
    std::shared_ptr<PlayerScreens> screens;
    std::shared_ptr<const Timeline> timeline;
    EventSink events;
  };

  /// `webrtc` must be in READY and not have offered yet, and outlive this.
  DataChannels(GstElement* webrtc, Context context);
  DataChannels(const DataChannels&) = delete;
  DataChannels& operator=(const DataChannels&) = delete;

  /// Releases the input of every viewer that has a stream here; what is sent later goes nowhere. The pipeline must be
  /// at NULL.
  void close();

  /// Opens the echo channel; before the first offer, so that the offer has a data section. Control thread.
  Result<void> openEcho(int streamId);
  /// Tells viewers which frame shows the effect of an input. Any thread; does nothing until the channel is open.
  void sendEcho(uint32_t rtpTimestamp, uint32_t seq);
  /// Tells all players' pages that a pad rumbles; whose it is keeps it.
  void sendRumble(const Rumble& rumble);
  /// Tells all players' pages what was copied in the room; who has keyboard and mouse takes it.
  void sendClipboard(std::string_view text);

  /// From now on messages on that SCTP stream are input of `viewer`. Any thread. `input-ready` follows as soon as the
  /// association is up.
  void openInput(const std::string& viewer, int streamId);
  /// Messages on that stream are dropped from now on, and the viewer's input is released. Any thread.
  void closeInput(int streamId);

 private:
  void send(std::span<const uint8_t> message);

  struct State;

  /// Weak, see the constructor.
  GstElement* webrtc_;
  /// Shared with the signal handlers and pads that use it.
  std::shared_ptr<State> state_;
};

}  // namespace nestri
