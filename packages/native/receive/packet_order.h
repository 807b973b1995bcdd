// SPDX-License-Identifier: Apache-2.0
// Reorders the RTP packets of one stream. Packets that arrive in order are delivered at once; only a gap causes
// waiting. Pure.
#pragma once

#include "native/rtp/rtp_packet.h"

#include <functional>
#include <map>
#include <utility>
#include <vector>

namespace nestri {

class PacketOrder {
 public:
  /// `isAfterGap`: packets before this one were given up.
  using Outlet = std::function<void(const RtpPacket&, bool isAfterGap)>;

  explicit PacketOrder(Outlet outlet) : outlet_(std::move(outlet)) {}

  /// A packet as it was first sent. The result names those that have gone missing before it.
  std::vector<uint16_t> take(const RtpPacket& packet, int64_t nowMs) {
    const int64_t number = unwrap(packet.seq, end_);
    if (!hasBegun_ || std::abs(number - next_) > kMostApart) {
      isAfterGap_ = std::exchange(hasBegun_, true);
      next_ = end_ = number;
      missing_.clear();
      held_.clear();
    }
    if (number < end_) {
      fill(number, packet);
      return {};
    }
    std::vector<uint16_t> gap;
    for (; end_ < number; ++end_) {
      missing_[end_] = nowMs;
      gap.push_back(static_cast<uint16_t>(end_));
    }
    ++end_;
    place(number, packet);
    return gap;
  }

  /// A packet that was asked for. Others are ignored.
  void takeResent(const RtpPacket& packet) { missed_ += fill(unwrap(packet.seq, end_), packet) ? 1 : 0; }

  /// Stops waiting for what has been missing since `sinceMs` or longer.
  void giveUp(int64_t sinceMs) {
    while (!missing_.empty() && missing_.begin()->second <= sinceMs) {
      missing_.erase(next_++);
      ++missed_;
      isAfterGap_ = true;
      release();
    }
  }

  /// Those that have been missing since `sinceMs` or longer.
  [[nodiscard]] std::vector<uint16_t> missing(int64_t sinceMs) const {
    std::vector<uint16_t> numbers;
    for (const auto& [number, atMs] : missing_) {
      if (atMs <= sinceMs)
        numbers.push_back(static_cast<uint16_t>(number));
    }
    return numbers;
  }

  /// How many were given up or had to be sent again.
  [[nodiscard]] uint64_t missed() const { return missed_; }

 private:
  /// More than a second of any stream: the sender has begun anew. It also bounds what is held.
  static constexpr int64_t kMostApart = 8192;

  struct Held {
    RtpPacket packet;
    std::vector<uint8_t> payload, extensions;
  };

  bool fill(int64_t number, const RtpPacket& packet) {
    const bool wasMissing = missing_.erase(number) != 0;
    if (wasMissing)
      place(number, packet);
    return wasMissing;
  }

  void place(int64_t number, const RtpPacket& packet) {
    if (number == next_) {
      handOn(packet);
      return release();
    }
    Held& held = held_[number];
    held.packet = packet;
    held.packet.payload = held.payload = {packet.payload.begin(), packet.payload.end()};
    held.packet.extensions = held.extensions = {packet.extensions.begin(), packet.extensions.end()};
  }

  void release() {
    for (; !held_.empty() && held_.begin()->first == next_; held_.erase(held_.begin()))
      handOn(held_.begin()->second.packet);
  }

  void handOn(const RtpPacket& packet) {
    ++next_;
    outlet_(packet, std::exchange(isAfterGap_, false));
  }

  const Outlet outlet_;
  bool hasBegun_ = false;
  bool isAfterGap_ = false;
  /// Each number from `next_` to before `end_` is missing, with the time since when, or held.
  int64_t next_ = 0;
  int64_t end_ = 0;
  std::map<int64_t, int64_t> missing_;
  std::map<int64_t, Held> held_;
  uint64_t missed_ = 0;
};

}  // namespace nestri
