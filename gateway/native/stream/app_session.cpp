// SPDX-License-Identifier: Apache-2.0
#include "app_session.h"

namespace nestri::gateway {

namespace {

constexpr int64_t kSecondUs = 1'000'000;
constexpr int64_t kProofUs = 2 * kSecondUs;
constexpr int64_t kSilenceUs = 10 * kSecondUs;
constexpr int64_t kStartUs = 15 * kSecondUs;
/// Lets the goodbye be resent, and the release of held input reach the room.
constexpr int64_t kLingerUs = 500'000;
/// Without frames too: the controller has to see a queue drain during its pause.
constexpr int64_t kProbeUs = 30'000;
/// The relay passes on one request in 500 ms, and an earlier repeat would cost a second key frame.
constexpr int64_t kKeyFrameRetryUs = 700'000;
/// About 360 Mbit/s. An ordinary frame leaves at once, and a key frame does not overrun switches and receive buffers.
constexpr size_t kBurstPackets = 32;
constexpr int64_t kBurstUs = 1000;
constexpr size_t kMaxWaitingBursts = 128;

Event eventOf(const LinkReport& report) {
  const auto ms = [](int64_t us) { return static_cast<double>(us) / 1000; };
  return {"link",
          "",
          {{"delayMs", ms(report.delayUs)},
           {"arrivedMs", ms(report.arrivedUs)},
           {"ageMs", ms(report.ageUs)},
           {"receivedBytes", report.receivedBytes},
           {"lostBytes", report.lostBytes},
           {"inFlightBytes", report.inFlightBytes},
           {"mediaBytes", report.mediaBytes}}};
}

}  // namespace

AppSession::AppSession(const Key& key, uint32_t keyId, Route& route, Outlets outlets)
    : key_(key), keyId_(keyId), route_(route), outlets_(std::move(outlets)), cipher_(key, ControlCipher::host),
      input_(outlets_.toRoom, [this](const Message& message) { sendMessage(message); }) {}

void AppSession::play(const StreamFormat& format) {
  if (video_)
    return;
  video_.emplace(key_, format.packetBytes);
  audio_.emplace(key_, keyId_, format.audioPacketMs, format.addsSilentStream);
  sizeGate_ = format.sizeGate;
  input_.setScreen(format.widthPx, format.heightPx);
  playedUs_ = outlets_.nowUs();
  nextStatsUs_ = playedUs_ + kSecondUs;
}

void AppSession::takeDatagram(const Path& from, Bytes datagram, int64_t arrivedUs) {
  if (isPing(datagram, route_.videoPing))
    onPing(videoPath_, from);
  else if (isPing(datagram, route_.audioPing))
    onPing(audioPath_, from);
  else
    onControl(from, datagram, arrivedUs);
}

/// Pings are plain text, so a copy must not redirect the media: the first one from the control peer's address holds.
void AppSession::onPing(Path& known, const Path& from) const {
  if (known.port == 0 || (isProven_ && !reaches(known) && reaches(from)))
    known = from;
}

bool AppSession::reaches(const Path& path) const {
  return isProven_ && !endedUs_ && path.port != 0 && path.address == controlPath_.address;
}

void AppSession::onControl(const Path& from, Bytes datagram, int64_t arrivedUs) {
  const auto read = EnetDatagram::read(datagram);
  if (!read)
    return;
  if (!link_ && !endedUs_ && read->connectData == route_.connectData) {
    link_ = EnetLink::create();
    if (!link_)
      return end("the media process has too many open files");
    controlPath_ = from;
    route_.controlSource = from.source();
    heardUs_ = outlets_.nowUs();
  }
  if (!link_ || from.source() != controlPath_.source())
    return;
  link_->receive(datagram);
  serviceControl();
  if (!read->acknowledgedTime || !reaches(videoPath_))
    return;
  if (const auto report = meter_.acknowledged(*read->acknowledgedTime, arrivedUs))
    outlets_.emit(eventOf(*report));
}

void AppSession::serviceControl() {
  if (!link_)
    return;
  EnetLink::Output output = link_->service();
  for (const Data& datagram : output.datagrams) {
    if (const auto sentTime = EnetDatagram::read(datagram).value_or(EnetDatagram()).sentTime)
      meter_.probed(*sentTime, outlets_.nowUs());
  }
  send(controlPath_, output.datagrams);
  if (endedUs_)
    return;
  for (Data& packet : output.packets) {
    if (const auto message = cipher_.open(std::move(packet)))
      onMessage(*message);
    else
      ++counts_.refusedPackets;
  }
  if (output.hasLeft && isProven_)
    end("the app has left");
}

void AppSession::onMessage(const Message& message) {
  heardUs_ = outlets_.nowUs();
  if (!std::exchange(isProven_, true))
    outlets_.emit({"connected"});
  if (message.type == MessageType::input) {
    input_.take(message.body);
  } else if (message.type == MessageType::keyFrame || message.type == MessageType::invalidateFrames) {
    ++counts_.keyFrameRequests;
    requestKeyFrame();
  } else if (message.type == MessageType::loss && video_) {
    const double packets = lostPacketsOf(message.body);
    counts_.lostPackets += packets;
    meter_.lost(std::llround(packets * static_cast<double>(video_->datagramBytes())));
  }
}

/// It leaves at the next tick().
void AppSession::sendMessage(const Message& message) {
  if (isProven_ && link_->send(cipher_.seal(message)))
    nextProbeUs_ = 0;
}

/// Returns their size.
int64_t AppSession::send(const Path& path, std::span<const Data> datagrams) const {
  size_t bytes = 0;
  for (const Data& datagram : datagrams)
    bytes += datagram.size();
  outlets_.toApp(path, datagrams);
  return static_cast<int64_t>(bytes);
}

void AppSession::takeFrame(const Frame& frame) {
  std::vector<Data> datagrams;
  const bool isDecodable = frame.isKeyFrame ? sizeGate_.admits(frame, outlets_.nowUs()) : !hasSkipped_;
  if (video_ && reaches(videoPath_) && isDecodable && bursts_.size() < kMaxWaitingBursts)
    datagrams = video_->pack(frame, parity_);
  hasSkipped_ = datagrams.empty();
  if (hasSkipped_)
    return requestKeyFrame();
  if (frame.isKeyFrame) {
    wantsKeyFrame_ = false;
    nextKeyFrameUs_ = 0;
  }
  // Ahead of the frame: right behind it, a full queue would drop every probe.
  nextProbeUs_ = 0;
  ++counts_.frames;
  counts_.frameBytes += std::ssize(frame.bytes);
  meter_.sentFrame(std::ssize(frame.bytes));
  for (size_t i = 0; i < datagrams.size(); ++i) {
    if (i % kBurstPackets == 0)
      bursts_.emplace_back();
    bursts_.back().push_back(std::move(datagrams[i]));
  }
}

void AppSession::takeOpus(Bytes packet) {
  if (audio_ && reaches(audioPath_))
    counts_.audioBytes += send(audioPath_, audio_->pack(packet));
}

void AppSession::sendBurst(int64_t nowUs) {
  const int64_t bytes = send(videoPath_, bursts_.front());
  counts_.videoBytes += bytes;
  meter_.sent(bytes);
  bursts_.pop_front();
  nextBurstUs_ = nowUs + kBurstUs;
}

void AppSession::end(std::string reason, bool isNormal) {
  if (endedUs_)
    return;
  endedUs_ = outlets_.nowUs();
  bursts_.clear();
  input_.setRights({});
  // Apps know the first code, and show any other as a number: here 503.
  sendMessage({MessageType::goodbye, isNormal ? Data{0x80, 0x03, 0x00, 0x23} : Data{0x00, 0x00, 0x01, 0xF7}});
  outlets_.emit({"ended", std::move(reason)});
}

void AppSession::checkDeadlines(int64_t nowUs) {
  if (!isProven_ && nowUs - heardUs_ > kProofUs) {
    link_.reset();
    route_.controlSource = 0;
  }
  if (isProven_ && nowUs - heardUs_ > kSilenceUs)
    end("the app has stopped answering");
  if (video_ && !reaches(videoPath_) && nowUs - playedUs_ > kStartUs)
    end(isProven_ ? "no video ping came from the app's address" : "the app did not reach the UDP port");
}

void AppSession::emitStats() {
  const Counts counts = std::exchange(counts_, {});
  outlets_.emit({"stats",
                 "",
                 {{"frames", counts.frames},
                  {"frameBytes", counts.frameBytes},
                  {"videoBytes", counts.videoBytes},
                  {"audioBytes", counts.audioBytes},
                  {"lostPackets", std::round(counts.lostPackets)},
                  {"keyFrameRequests", counts.keyFrameRequests},
                  {"refusedPackets", counts.refusedPackets}}});
}

std::optional<int64_t> AppSession::tick() {
  const int64_t nowUs = outlets_.nowUs();
  checkDeadlines(nowUs);
  if (endedUs_) {
    serviceControl();
    return nowUs - endedUs_.value_or(0) < kLingerUs ? std::optional(nowUs + kProbeUs) : std::nullopt;
  }
  const int64_t nextInputUs = nowUs + 1000 * std::max<int64_t>(1, input_.tick(nowUs / 1000));
  if (wantsKeyFrame_ && reaches(videoPath_) && nowUs >= nextKeyFrameUs_) {
    nextKeyFrameUs_ = nowUs + kKeyFrameRetryUs;
    outlets_.requestKeyFrame();
  }
  if (video_ && nowUs >= nextStatsUs_) {
    nextStatsUs_ = nowUs + kSecondUs;
    emitStats();
  }
  if (nowUs >= nextProbeUs_) {
    sendMessage({MessageType::probe});
    nextProbeUs_ = nowUs + kProbeUs;
    serviceControl();
  }
  if (!bursts_.empty() && nowUs >= nextBurstUs_)
    sendBurst(nowUs);
  return std::min({nextInputUs, nextProbeUs_, bursts_.empty() ? INT64_MAX : nextBurstUs_});
}

}  // namespace nestri::gateway
