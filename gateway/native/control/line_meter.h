// SPDX-License-Identifier: Apache-2.0
// Measures the line to an app for the congestion controller. Control datagrams wait in the same queue as the media. An
// acknowledgement repeats the send time of the very datagram that arrived, so a resent one adds no delay. Pure.
#pragma once

#include "native/base/bytes.h"
#include "native/rtp/link_meter.h"

namespace nestri::gateway {

/// How many packets of a block were lost, from an app's loss report; 0 if that is invalid.
inline double lostPacketsOf(Bytes report) {
  if (report.size() < 18)
    return 0;
  const int data = loadBe16(&report[10]), parity = loadBe16(&report[12]);
  const int dataReceived = loadBe16(&report[14]), parityReceived = loadBe16(&report[16]);
  if (dataReceived >= data || data + parity > 1023)
    return 0;
  if (dataReceived + parityReceived < data)
    return data + parity - dataReceived - parityReceived;
  // The app stops counting once it can repair the block. Assume that parity fared like the data.
  return static_cast<double>(data - dataReceived) * (data + parity) / data;
}

class LineMeter {
 public:
  void sentFrame(int64_t encodedBytes) { report_.mediaBytes += encodedBytes; }
  /// Both count whole video datagrams, with padding and parity.
  void sent(int64_t bytes) { sentBytes_ += bytes; }
  void lost(int64_t bytes) { lostBytes_ = std::min(lostBytes_ + bytes, sentBytes_); }

  void probed(uint16_t sentTime, int64_t nowUs) {
    if (probes_.size() == kMaxProbes)
      probes_.pop_front();
    probes_.push_back({sentTime, nowUs, sentBytes_});
  }

  /// Acknowledgements that follow each other closely are part of a later report.
  std::optional<LinkReport> acknowledged(uint16_t sentTime, int64_t nowUs) {
    const auto found = std::ranges::find(probes_, sentTime, &Probe::sentTime);
    if (found == probes_.end() || found->sentUs > nowUs)
      return std::nullopt;
    const Probe probe = *found;
    probes_.erase(probes_.begin(), found + 1);
    report_.ageUs = nowUs - probe.sentUs;
    report_.delayUs = std::min(report_.delayUs, report_.ageUs);
    if (nowUs < nextReportUs_)
      return std::nullopt;
    nextReportUs_ = nowUs + kReportUs;
    const int64_t bytes = probe.sentBytes - std::exchange(reportedBytes_, probe.sentBytes);
    // Apps report loss in batches. What exceeds this report goes into the next.
    report_.lostBytes = std::min(lostBytes_, bytes);
    lostBytes_ -= report_.lostBytes;
    report_.receivedBytes = bytes - report_.lostBytes;
    report_.inFlightBytes = sentBytes_ - probe.sentBytes;
    report_.arrivedUs = nowUs;
    return std::exchange(report_, {});
  }

 private:
  static constexpr size_t kMaxProbes = 4096;
  static constexpr int64_t kReportUs = 50'000;

  struct Probe {
    uint16_t sentTime;
    int64_t sentUs;
    int64_t sentBytes;
  };

  std::deque<Probe> probes_;
  LinkReport report_;
  int64_t sentBytes_ = 0;
  int64_t reportedBytes_ = 0;
  int64_t lostBytes_ = 0;
  int64_t nextReportUs_ = 0;
};

}  // namespace nestri::gateway
