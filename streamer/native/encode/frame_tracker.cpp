// SPDX-License-Identifier: Apache-2.0
#include "frame_tracker.h"

namespace nestri {
namespace {

/// Encoders may round timestamps to their time base: a frame is recognised within half a millisecond.
constexpr int64_t kSameFrameNs = 500'000;

bool isSame(int64_t a, int64_t b) {
  return a - b < kSameFrameNs && b - a < kSameFrameNs;
}

}  // namespace

FrameTracker::Entry* FrameTracker::find(int64_t capturedAt) {
  for (Entry& entry : entries_) {
    if (entry.capturedAt >= 0 && isSame(entry.capturedAt, capturedAt))
      return &entry;
  }
  return nullptr;
}

void FrameTracker::enteredEncoder(int64_t capturedAt, int64_t now) {
  const std::scoped_lock lock(mutex_);
  entries_[next_++ % kEntries] = Entry{.capturedAt = capturedAt, .enteredAt = now};
}

FrameTracker::Encoded FrameTracker::leftEncoder(int64_t capturedAt, int64_t now, uint64_t bytes) {
  const std::scoped_lock lock(mutex_);
  newestEncoded_ = capturedAt;
  encoded_.notify_all();
  counters_.framesEncoded.fetch_add(1, std::memory_order_relaxed);
  counters_.bytesEncoded.fetch_add(bytes, std::memory_order_relaxed);
  raiseTo(counters_.largestFrameBytes, bytes);
  counters_.lastEncodedAt.store(now, std::memory_order_relaxed);
  for (Entry& entry : entries_) {
    if (entry.capturedAt >= 0 && !entry.left && entry.capturedAt < capturedAt - kSameFrameNs) {
      entry = Entry{};
      counters_.droppedByEncoder.fetch_add(1, std::memory_order_relaxed);
    }
  }
  Entry* entry = find(capturedAt);
  if (entry == nullptr)
    return {-1};
  entry->left = true;
  counters_.encodeTimes.add(now - entry->enteredAt);
  return {entry->enteredAt};
}

bool FrameTracker::awaitEncoded(int64_t capturedAt, std::chrono::milliseconds limit) {
  std::unique_lock lock(mutex_);
  while (newestEncoded_ <= capturedAt - kSameFrameNs) {
    if (encoded_.wait_for(lock, limit) == std::cv_status::timeout)
      return false;
  }
  return true;
}

void FrameTracker::sent(int64_t capturedAt, int64_t now) {
  const std::scoped_lock lock(mutex_);
  counters_.lastSentAt.store(now, std::memory_order_relaxed);
  Entry* found = find(capturedAt);
  if (found == nullptr)
    return;
  if (found->capturedAt >= timedSince_)
    counters_.captureToSendTimes.add(now - found->capturedAt);
  *found = Entry{};
  for (Entry& entry : entries_) {
    if (entry.left && entry.capturedAt < capturedAt) {
      entry = Entry{};
      counters_.droppedWhenSending.fetch_add(1, std::memory_order_relaxed);
    }
  }
}

void FrameTracker::timeFrom(int64_t since) {
  const std::scoped_lock lock(mutex_);
  timedSince_ = since;
}

}  // namespace nestri
