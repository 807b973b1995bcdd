// SPDX-License-Identifier: Apache-2.0
// Summarises transport-wide feedback for the congestion controller, and budgets retransmissions by it. The runner and
// the relay's media worker both use it, so it is C++20 and includes nothing else of ours. Pure; for one thread.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

namespace nestri {

/// LinkReport in packages/protocol/src/media/link-control.ts documents the fields.
struct LinkReport {
  int64_t delayUs = INT64_MAX;
  int64_t arrivedUs = 0;
  int64_t ageUs = 0;
  int64_t receivedBytes = 0;
  int64_t lostBytes = 0;
  int64_t inFlightBytes = 0;
  int64_t mediaBytes = 0;
};

class LinkMeter {
 public:
  /// `seq` is the transport-wide number. `isMedia` is false for retransmissions and padding.
  void sent(uint16_t seq, size_t bytes, bool isMedia, int64_t nowUs) {
    if (seq != static_cast<uint16_t>(firstSeq_ + inFlight_.size())) {
      inFlight_.clear();
      inFlightBytes_ = 0;
      firstSeq_ = seq;
    }
    if (inFlight_.size() == kMaxInFlight)
      takeOldest();
    inFlight_.push_back({nowUs, static_cast<int64_t>(bytes)});
    inFlightBytes_ += inFlight_.back().bytes;
    sentBytes_ += inFlight_.back().bytes;
    report_.mediaBytes += isMedia ? inFlight_.back().bytes : 0;
  }

  /// Starts a feedback message. If an earlier message was lost, its packets count as received.
  void beginFeedback(uint16_t baseSeq) {
    for (size_t count = placeOf(baseSeq).value_or(0); count > 0; --count)
      report_.receivedBytes += takeOldest().bytes;
  }

  /// For each received packet of the message, in order. `atUs` is on the receiver's clock.
  void arrived(uint16_t seq, int64_t atUs) {
    const auto place = placeOf(seq);
    if (!place)
      return;
    for (size_t count = *place; count > 0; --count)
      report_.lostBytes += takeOldest().bytes;
    const Packet packet = takeOldest();
    report_.receivedBytes += packet.bytes;
    report_.delayUs = std::min(report_.delayUs, atUs - packet.sentUs);
    report_.arrivedUs = atUs;
    newestSentUs_ = packet.sentUs;
  }

  /// Ends the message. Messages that follow each other closely, or say nothing new, are part of a later report.
  std::optional<LinkReport> endFeedback(int64_t nowUs) {
    if (report_.delayUs == INT64_MAX || (reportedUs_ && nowUs - *reportedUs_ < kMinReportIntervalUs))
      return std::nullopt;
    reportedUs_ = nowUs;
    report_.ageUs = roundTripUs_ = nowUs - newestSentUs_;
    report_.inFlightBytes = inFlightBytes_;
    addCredit(static_cast<double>(report_.receivedBytes), nowUs);
    if (nowUs - windowStartUs_ >= kWindowUs) {
      windowStartUs_ = nowUs;
      previousMinDelayUs_ = std::exchange(minDelayUs_, INT64_MAX);
    }
    minDelayUs_ = std::min(minDelayUs_, report_.delayUs);
    isQueueing_ = report_.delayUs - std::min(minDelayUs_, previousMinDelayUs_) > kQueueUs;
    return std::exchange(report_, {});
  }

  /// Spends budget if the answer is yes. A receiver asks again for what is refused.
  bool mayResend(size_t bytes, int64_t nowUs) {
    if (!reportedUs_)
      return true;
    // It would wait in the queue or be dropped there, while the receiver keeps asking.
    if (isQueueing_ && nowUs - *reportedUs_ < kQueueKnownUs)
      return false;
    addCredit(0, nowUs);
    if (creditBytes_ < static_cast<double>(bytes))
      return false;
    creditBytes_ -= static_cast<double>(bytes);
    return true;
  }

  [[nodiscard]] int64_t sentBytes() const { return sentBytes_; }

  /// From the newest report, with any queue; 0 before the first one.
  [[nodiscard]] int64_t roundTripUs() const { return roundTripUs_; }

 private:
  /// Less than half of the sequence numbers, so that none is ambiguous.
  static constexpr size_t kMaxInFlight = 30'000;
  static constexpr int64_t kMinReportIntervalUs = 20'000;
  static constexpr int64_t kQueueUs = 60'000;
  static constexpr int64_t kQueueKnownUs = 120'000;
  /// The budget is what arrived in about this time. A queue is measured against the delay of one or two such windows.
  static constexpr int64_t kWindowUs = 500'000;
  /// A still picture sends almost nothing, and must be repaired too.
  static constexpr double kIdleCreditBytes = 12'000;

  struct Packet {
    int64_t sentUs;
    int64_t bytes;
  };

  [[nodiscard]] std::optional<size_t> placeOf(uint16_t seq) const {
    const size_t place = static_cast<uint16_t>(seq - firstSeq_);
    return place < inFlight_.size() ? std::optional(place) : std::nullopt;
  }

  Packet takeOldest() {
    const Packet packet = inFlight_.front();
    inFlight_.pop_front();
    inFlightBytes_ -= packet.bytes;
    ++firstSeq_;
    return packet;
  }

  void addCredit(double bytes, int64_t nowUs) {
    const double kept = std::exp(static_cast<double>(std::exchange(creditedUs_, nowUs) - nowUs) / kWindowUs);
    creditBytes_ = kIdleCreditBytes + (creditBytes_ - kIdleCreditBytes) * kept + bytes;
  }

  std::deque<Packet> inFlight_;
  uint16_t firstSeq_ = 0;
  int64_t inFlightBytes_ = 0;
  int64_t sentBytes_ = 0;
  LinkReport report_;
  int64_t newestSentUs_ = 0;
  std::optional<int64_t> reportedUs_;
  int64_t roundTripUs_ = 0;
  int64_t windowStartUs_ = 0;
  int64_t minDelayUs_ = INT64_MAX;
  int64_t previousMinDelayUs_ = INT64_MAX;
  bool isQueueing_ = false;
  double creditBytes_ = kIdleCreditBytes;
  int64_t creditedUs_ = 0;
};

}  // namespace nestri
