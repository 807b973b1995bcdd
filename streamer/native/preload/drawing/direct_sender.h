// SPDX-License-Identifier: Apache-2.0
// The game's side of direct frames (direct_protocol.h), for any graphics API. For one thread at a time.
//
//   if (!sender.isWanted() || !(memory = sender.memoryFor(size)) || !convert(memory) || !sender.publish()) show();
#pragma once

#include "direct_protocol.h"

namespace nestri::drawing {

class DirectSender {
 public:
  /// @param variable names the encoder's socket in the environment
  explicit constexpr DirectSender(const char* variable) : variable_(variable) {}

  /// Whether the runner offers direct frames to this API at all.
  [[nodiscard]] bool isOffered() const;
  /// Call it once before each frame is shown. Once in each attempt, it waits some milliseconds for the encoder.
  bool isWanted();
  /// False for the first frame of an attempt, which the encoder compares with the screen.
  [[nodiscard]] bool isApproved() const { return state_ == State::approved; }
  /// Where the frame must be written. Null if the encoder takes another size, which ends the attempt.
  uint8_t* memoryFor(direct::Offer size);
  /// Hands the written frame over. True if the encoder has it, so that it must not be shown.
  bool publish();
  /// Ends the attempt. A later frame starts the next one.
  void disconnect();

 private:
  enum class State { disconnected, connected, offered, shown, approved };

  void connect();
  void readOffer();
  void awaitApproval();

  const char* variable_;
  State state_ = State::disconnected;
  int64_t connectsAtNs_ = 0;
  int socket_ = -1;
  direct::Offer offer_{};
  uint8_t* memory_ = nullptr;
  uint32_t ownFrame_ = 0;
};

}  // namespace nestri::drawing
