// SPDX-License-Identifier: Apache-2.0
// The room's media across reconnects and decoder changes. A new connection takes over at its first key frame; until
// then the old one is shown.
#pragma once

#include "decoder.h"
#include "native/receive/connection.h"
#include "recorder.h"

namespace nestri::view {

class Stream {
 public:
  struct Outlets {
    Events events;
    OnSample onDecodedFrame;
    std::function<void(Bytes, int channels)> onSound;
    std::function<void(Bytes)> onMessage;
  };

  Stream(Outlets outlets, Meter& meter) : outlets_(std::move(outlets)), meter_(meter) {}

  // These block, and are called one after the other.
  Result<std::string> connect(Offer offer);
  /// Replaces the decoder, and with it all that waits for it.
  Result<void> decodeWith(const std::string& launch);
  Result<void> record(const Recording& recording);
  /// Closes all connections and finishes the recording.
  void close();

  // Any thread.
  void setLossTimeout(unsigned ms);
  void requestKeyFrame();
  bool send(Channel channel, Bytes message);
  Connection::Stats stats();

 private:
  Connection::Outlets outletsOf(int number);
  bool onFrame(int number, GstBuffer* frame, FrameInfo info);
  std::shared_ptr<Connection> newest();

  const Outlets outlets_;
  Meter& meter_;
  std::atomic<unsigned> lossTimeoutMs_{0};
  /// How many were made. Older ones have nothing to say.
  std::atomic<int> connections_{0}, decoders_{0};

  std::mutex mutex_;
  std::shared_ptr<Connection> newest_, older_;
  std::shared_ptr<Decoder> decoder_;
  std::unique_ptr<Recorder> recorder_;
  /// Numbers of the connections that are seen and heard.
  int seen_ = 0;
  int audibleConnection_ = 0;
};

}  // namespace nestri::view
