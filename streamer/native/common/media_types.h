// SPDX-License-Identifier: Apache-2.0
// The types that a session exchanges with its caller: options in, events and counters out. They mirror
// streamer/src/addon/addon.ts, which documents each field. The caller validates the options.
#pragma once

#include "gamepad_mapping.h"
#include "gamepad_status.h"
#include "native/rtp/link_meter.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace nestri {

struct SourceOptions {
  enum class Kind { test, x11, wayland };
  Kind kind = Kind::test;
  /// X display of an x11 source, socket of a wayland source.
  std::string display;
  /// Render node of the GPU on which pictures stay, or empty: they come in memory of the machine.
  std::string gpu;
  /// Where an x11 source listens for the direct frames of games, or empty.
  std::string directSocket;
};

/// The desktop that gets the input.
struct InputOptions {
  enum class Kind { x11, wayland };
  Kind kind = Kind::x11;
  std::string display;
  /// Keyboard layout, where the desktop takes it from us.
  std::string layout;
  /// A click gives its window the keyboard, because the desktop leaves that to us.
  bool focuses = false;
};

struct EncoderOptions {
  std::string codec;
  /// The pixel format in which a desktop is captured for it.
  std::string format = "I420";
  std::string launch;
  std::string bitrateProperty;
  int bitrateUnitsPerKbps = 1;
  int bitrateKbps = 0;
  std::string bufferProperty;
  double bufferSeconds = 0;
  bool bufferReopensSession = false;
  int maxBitrateKbps = 0;
  bool cleansFrames = false;
  bool keyFrameByBitrate = false;
  bool restoresTimestamps = false;
  /// What it is told of the bitrate while the picture rests, as a share.
  double restingShare = 1;
  bool followsGameRate = false;
  std::string payloader;
  std::string rtpCaps;
};

struct AudioOptions {
  std::string launch;
  std::string rtpCaps;
};

/// RTP header extension ids, 1..14.
struct ExtensionIds {
  unsigned absCaptureTime = 0;
  unsigned playoutDelay = 0;
  unsigned mid = 0;
  unsigned transportSeq = 0;
};

struct SessionOptions {
  SourceOptions source;
  int widthPx = 0;
  int heightPx = 0;
  int framerateFps = 0;
  EncoderOptions encoder;
  std::optional<AudioOptions> audio;
  std::optional<InputOptions> input;
  /// Socket of the gamepad server; empty = games have no gamepads.
  std::string gamepadsSocket;
  GamepadMapping gamepadMapping;
  /// Whether players paste into the room and copy out of it.
  bool sharesClipboard = false;
  /// Text for GStreamer that plays a player's Opus where programs record; empty = microphones are not allowed.
  std::string microphone;
  std::string stunServer;
  bool offersSecondRendition = false;
  /// Whether frames are enlarged without smoothing.
  bool isPixelArt = false;
  /// The ratio to which the desktop is stretched in a stream of another size; 0 = its pixels are square.
  int shapeWidth = 0;
  int shapeHeight = 0;
  ExtensionIds extensions;
  int echoStreamId = 0;
};

struct OfferEvent {
  std::string sdp;
};
struct ConnectionEvent {
  /// A W3C RTCPeerConnectionState.
  std::string state;
};
struct FirstFrameEvent {};
struct InputReadyEvent {
  int streamId;
};
/// A program in the room has copied text.
struct CopiedEvent {
  int bytes;
};
/// What the first player's page has measured of its screen.
struct ScreenClockEvent {
  uint32_t refreshNs;
  int laterUs;
};
/// The pointer, for pages that draw it (packages/protocol/src/messages/pointer.ts).
struct PointerEvent {
  struct Position {
    int x = 0;
    int y = 0;
    /// Of the captured area.
    int widthPx = 0;
    int heightPx = 0;
    bool operator==(const Position&) const = default;
  };
  struct Image {
    int widthPx = 0;
    int heightPx = 0;
    int hotX = 0;
    int hotY = 0;
    std::vector<uint8_t> rgba;
    bool operator==(const Image&) const = default;
  };
  /// Nothing = pages draw no pointer.
  std::optional<Position> position;
  /// Nothing = the last one holds.
  std::optional<Image> image;
};
struct TransitionEvent {
  std::string stage;
  std::string before;
  std::string after;
};
struct WarningEvent {
  std::string element;
  std::string message;
};
struct ErrorEvent {
  /// producer, encoder, second or audio.
  std::string part;
  std::string element;
  std::string message;
};

using Event = std::variant<OfferEvent, ConnectionEvent, FirstFrameEvent, InputReadyEvent, CopiedEvent, ScreenClockEvent,
                           PointerEvent, TransitionEvent, WarningEvent, ErrorEvent, LinkReport>;

/// Takes events from any thread and never blocks.
using EventSink = std::function<void(Event)>;

enum class KeyFrameReason { start, join, pli, drop, request, unasked };
inline constexpr int kKeyFrameReasons = 6;

struct SecondStats {
  uint64_t framesEncoded = 0;
  uint64_t bytesEncoded = 0;
  uint64_t framesMissed = 0;
  uint64_t keyFrames = 0;
};

struct Stats {
  uint64_t framesCaptured = 0;
  uint64_t framesDirect = 0;
  bool isDirect = false;
  uint64_t framesEncoded = 0;
  uint64_t bytesEncoded = 0;
  double encodeMsP50 = 0;
  double encodeMsP99 = 0;
  double captureToSendMsP50 = 0;
  double captureToSendMsP99 = 0;
  struct {
    uint64_t capture = 0;
    uint64_t queue = 0;
    uint64_t encoder = 0;
    uint64_t send = 0;
    uint64_t network = 0;
  } drops;
  /// Indexed by KeyFrameReason.
  uint64_t keyFrames[kKeyFrameReasons] = {};
  uint64_t largestFrameBytes = 0;
  /// Whether pictures can be moved to suit the player's screen.
  bool choosesMoment = false;
  uint64_t audioPackets = 0;
  uint64_t inputEvents = 0;
  uint64_t inputRejected = 0;
  std::vector<GamepadStatus> gamepads;
  std::vector<GamepadPlayer> gamepadPlayers;
  struct {
    double captured = -1;
    double encoded = -1;
    double sent = -1;
  } ages;
  SecondStats second;
};

}  // namespace nestri
