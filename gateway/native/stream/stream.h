// SPDX-License-Identifier: Apache-2.0
// Joins an app's session to the connection of its room. Each stream has a thread, which does all its work, so a large
// frame or a slow connection delays no other stream.
#pragma once

#include "app_session.h"
#include "inbox.h"
#include "media/opus_framer.h"
#include "native/receive/connection.h"
#include "udp_port.h"

namespace nestri::gateway {

/// StreamKeys of src/media/media.ts.
struct StreamKeys {
  Key key;
  uint32_t keyId;
  std::string videoPing, audioPing;
  uint32_t connectData;
};

class Stream : public std::enable_shared_from_this<Stream> {
 public:
  Stream(UdpPort& port, const StreamKeys& keys, std::function<void(Event)> emit)
      : port_(port), route_{keys.videoPing, keys.audioPing, keys.connectData}, emit_(std::move(emit)),
        app_(keys.key, keys.keyId, route_,
             {.toApp = std::bind_front(&UdpPort::send, &port),
              .toRoom = [this](Channel channel, Bytes bytes) { return room_ && room_->send(channel, bytes); },
              .requestKeyFrame = [this] { room_ ? room_->requestKeyFrame() : void(); },
              .emit = emit_,
              .nowUs = nowUs}) {}

  /// The thread keeps the stream alive until its session is over.
  void start() {
    port_.add(route_, [this, limit = RateLimit(kDatagramsPerSecond)](const Path& from, Bytes bytes) mutable {
      if (!limit.allows(monotonicMs()))
        return;
      auto task = [this, from, data = copyOf(bytes), atUs = nowUs()] { app_.takeDatagram(from, data, atUs); };
      inbox_.post(std::move(task), bytes.size());
    });
    std::thread(&Stream::run, shared_from_this()).detach();
  }

  /// Any thread. The other methods are for such tasks.
  void post(std::function<void(Stream&)> task) {
    inbox_.post([this, task = std::move(task)] { task(*this); });
  }

  AppSession& app() { return app_; }

  void play(const StreamFormat& format) {
    audioPacketMs_ = format.audioPacketMs;
    app_.play(format);
  }

  /// Replaces the connection. Emits `answer` or `refusal`.
  void connect(const Offer& offer) {
    ++generation_;
    // Stopping a pipeline can take long, and its callbacks need the stream until then.
    if (room_)
      std::thread([self = shared_from_this(), old = std::move(room_)]() mutable { old.reset(); }).detach();
    framer_.reset();
    audioSeq_.reset();
    timeOffset_.reset();
    isSurround_ = offer.isSurround;
    room_ = std::make_unique<Connection>(offer, outletsFor(offer), meter_);
    room_->setLossTimeout(kLossTimeoutMs);
    const auto answer = room_->answer();
    emit_(answer ? Event{"answer", *answer} : Event{"refusal", answer.error().message});
    app_.requestKeyFrame();
  }

 private:
  // Twice what honest peers send, or more. A room's tiny frames would otherwise become a flood of whole datagrams.
  static constexpr int kDatagramsPerSecond = 5000, kFramesPerSecond = 500, kOpusPerSecond = 500,
                       kRumblesPerSecond = 500;
  static constexpr unsigned kLossTimeoutMs = 150;
  /// A packet further back than this starts a new sequence (RFC 3550, A.1).
  static constexpr uint16_t kMaxMisorder = 100;

  static int64_t nowUs() { return monotonicNs() / 1000; }
  static Data copyOf(Bytes bytes) { return {bytes.begin(), bytes.end()}; }

  static Frame frameOf(Codec codec, GstBuffer* buffer, FrameInfo info) {
    Frame frame{codec, {}, isKeyFrame(buffer), info.rtpTimestamp};
    withBytes(buffer, [&](Bytes bytes) { frame.bytes = copyOf(bytes); });
    const double tenthsMs = static_cast<double>(g_get_real_time()) / 100 - 10 * info.capturedUnixMs;
    frame.delayTenthsMs = tenthsMs > 0 && tenthsMs < UINT16_MAX ? static_cast<uint16_t>(tenthsMs) : 0;
    return frame;
  }

  void run() {
    pthread_setname_np(pthread_self(), "stream");
    while (const auto nextUs = app_.tick())
      inbox_.runNext(*nextUs);
    port_.remove(route_);
    room_.reset();
  }

  Connection::Outlets outletsFor(const Offer& offer) {
    const std::string& name = offer.video.codec;
    const Codec codec = name == "AV1" ? Codec::av1 : name == "H265" ? Codec::h265 : Codec::h264;
    const auto pass = [this, generation = generation_](size_t bytes, Inbox::Task task) {
      return inbox_.post([this, generation, task = std::move(task)] { generation == generation_ ? task() : void(); },
                         bytes);
    };
    Connection::Outlets outlets;
    outlets.events = [this, pass](const char* type, std::string text) {
      pass(0, [this, type, text = std::move(text)] { onRoomEvent(type, text); });
    };
    outlets.onSlices = [](Bytes, FrameInfo) {};
    outlets.onFrame = [this, pass, codec, limit = RateLimit(kFramesPerSecond)](GstBuffer* unit,
                                                                               FrameInfo info) mutable {
      return limit.allows(monotonicMs()) &&
             pass(gst_buffer_get_size(unit), [this, frame = frameOf(codec, unit, info)]() mutable { onFrame(frame); });
    };
    outlets.onAudioPacket = [this, pass, limit = RateLimit(kOpusPerSecond)](const RtpPacket& packet) mutable {
      if (!packet.payload.empty() && limit.allows(monotonicMs()))
        pass(packet.payload.size(), [this, seq = packet.seq, opus = copyOf(packet.payload)] { onOpus(seq, opus); });
    };
    outlets.onMessage = [this, pass, limit = RateLimit(kRumblesPerSecond)](Bytes bytes) mutable {
      if (AppInput::isRumble(bytes) && limit.allows(monotonicMs()))
        pass(bytes.size(), [this, message = copyOf(bytes)] { app_.input().takeRumble(message, monotonicMs()); });
    };
    return outlets;
  }

  void onRoomEvent(std::string_view type, const std::string& text) {
    if (type == "input-ready")
      app_.input().onNewConnection();
    else if (type == "network-error")
      emit_({"relay-lost", text});
    else if (type == "connection" && text == "failed")
      emit_({"relay-lost", "the WebRTC connection has failed"});
  }

  void onFrame(Frame& frame) {
    // Each connection has its own origin of time, and the app's must not jump.
    if (!timeOffset_)
      timeOffset_ = static_cast<uint32_t>((nowUs() - startUs_) * 9 / 100) - frame.time90kHz;
    frame.time90kHz += *timeOffset_;
    app_.takeFrame(frame);
  }

  /// Late packets are dropped: the relay is near, and the app has a buffer of its own.
  void onOpus(uint16_t seq, const Data& opus) {
    if (audioPacketMs_ == 0 || (audioSeq_ && static_cast<uint16_t>(*audioSeq_ - seq) < kMaxMisorder))
      return;
    audioSeq_ = seq;
    if (!framer_)
      framer_.emplace(isSurround_, audioPacketMs_);
    if (const auto packet = framer_->take(opus))
      app_.takeOpus(*packet);
    else if (framer_->isTooLong(opus) && !std::exchange(hasUnfitAudio_, true))
      emit_({"unfit-audio"});
  }

  UdpPort& port_;
  Route route_;
  const std::function<void(Event)> emit_;
  const int64_t startUs_ = nowUs();
  Inbox inbox_;
  AppSession app_;
  Meter meter_;
  std::unique_ptr<Connection> room_;
  /// Counts connections, so that what a replaced one still delivers is ignored.
  int generation_ = 0;
  bool isSurround_ = false;
  bool hasUnfitAudio_ = false;
  int audioPacketMs_ = 0;
  std::optional<OpusFramer> framer_;
  std::optional<uint16_t> audioSeq_;
  std::optional<uint32_t> timeOffset_;
};

}  // namespace nestri::gateway
