// SPDX-License-Identifier: Apache-2.0
#include "stream.h"

#include <thread>

namespace nestri::view {
namespace {

/// Whoever lets go of it last does not wait for its end: it may hang in a driver, or wait for that very thread.
template <typename T>
std::shared_ptr<T> endingAside(T* object) {
  return {object, [](T* old) { std::thread([old] { delete old; }).detach(); }};
}

}  // namespace

Result<std::string> Stream::connect(Offer offer) {
  const int number = ++connections_;
  const auto connection = endingAside(new Connection(std::move(offer), outletsOf(number), meter_));
  connection->setLossTimeout(lossTimeoutMs_);
  auto answer = connection->answer();
  const std::scoped_lock lock(mutex_);
  if (seen_ == number - 1)
    older_ = newest_;
  newest_ = connection;
  return answer;
}

Connection::Outlets Stream::outletsOf(int number) {
  const auto events = [this, number](const char* type, std::string text) {
    if (number == connections_)
      outlets_.events(type, std::move(text));
  };
  const auto frame = [this, number](GstBuffer* buffer, FrameInfo info) { return onFrame(number, buffer, info); };
  const auto slices = [this, number](Bytes soFar, FrameInfo info) {
    const std::scoped_lock lock(mutex_);
    if (number == seen_ && decoder_)
      decoder_->begin(soFar, info.rtpTimestamp, monotonicNs());
  };
  const auto opus = [this, number](GstBuffer* packet) {
    const std::scoped_lock lock(mutex_);
    audibleConnection_ = std::max(audibleConnection_, number);
    if (number == audibleConnection_ && recorder_)
      recorder_->addOpus(packet, monotonicNs());
  };
  const auto sound = [this, number](Bytes samples, int channels) {
    const std::scoped_lock lock(mutex_);
    if (number == audibleConnection_)
      outlets_.onSound(samples, channels);
  };
  return {events, frame, slices, opus, sound, outlets_.onMessage};
}

bool Stream::onFrame(int number, GstBuffer* frame, FrameInfo info) {
  const std::scoped_lock lock(mutex_);
  if (number < seen_ || !decoder_)
    return true;
  if (std::exchange(seen_, number) != number)
    older_.reset();
  const int64_t nowNs = monotonicNs();
  meter_.frames.pass();
  meter_.keyFrames += isKeyFrame(frame) ? 1 : 0;
  meter_.onFrame(nowNs, info);
  if (recorder_)
    recorder_->addFrame(frame, nowNs);
  // Everybody in the room pays for a key frame: none is asked for before the decoder can take it.
  return decoder_->push(frame, info.rtpTimestamp, nowNs) || decoder_->isBehind();
}

Result<void> Stream::decodeWith(const std::string& launch) {
  const int number = ++decoders_;
  const auto onDecodedFrame = [this, number](SamplePtr frame) {
    if (number != decoders_)
      return;
    meter_.onDecoded(static_cast<int64_t>(GST_BUFFER_PTS(gst_sample_get_buffer(frame.get()))));
    outlets_.onDecodedFrame(std::move(frame));
  };
  const auto onError = [this, number](std::string error) {
    if (number == decoders_)
      outlets_.events("decoder-error", std::move(error));
  };
  const auto decoder = endingAside(new Decoder());
  const auto started = decoder->start(launch, onDecodedFrame, onError);
  const std::scoped_lock lock(mutex_);
  if (started)
    decoder_ = decoder;
  return started;
}

Result<void> Stream::record(const Recording& recording) {
  auto recorder = std::make_unique<Recorder>();
  const auto started =
      recorder->start(recording, [this](std::string error) { outlets_.events("record-error", std::move(error)); });
  const std::scoped_lock lock(mutex_);
  if (started)
    recorder_.swap(recorder);
  return started;
}

void Stream::close() {
  std::unique_ptr<Recorder> finished;
  const std::scoped_lock lock(mutex_);
  ++decoders_;
  seen_ = audibleConnection_ = ++connections_;
  finished.swap(recorder_);
  newest_ = older_ = nullptr;
  decoder_ = nullptr;
}

std::shared_ptr<Connection> Stream::newest() {
  const std::scoped_lock lock(mutex_);
  return newest_;
}

void Stream::setLossTimeout(unsigned ms) {
  const auto connection = newest();
  if (lossTimeoutMs_.exchange(ms) != ms && connection)
    connection->setLossTimeout(ms);
}

void Stream::requestKeyFrame() {
  if (const auto connection = newest())
    connection->requestKeyFrame();
}

bool Stream::send(Channel channel, Bytes message) {
  const auto connection = newest();
  return connection && connection->send(channel, message);
}

Connection::Stats Stream::stats() {
  const auto connection = newest();
  return connection ? connection->stats() : Connection::Stats{};
}

}  // namespace nestri::view
