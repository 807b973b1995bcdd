// SPDX-License-Identifier: Apache-2.0
// The tasks that wait for a stream's thread, and the bounds on what a room or an app can put there.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>

namespace nestri::gateway {

/// Counts events against a limit for each second. For one thread.
class RateLimit {
 public:
  explicit RateLimit(int perSecond) : perSecond_(perSecond) {}

  bool allows(int64_t nowMs) {
    count_ = nowMs / 1000 == second_ ? count_ + 1 : 1;
    second_ = nowMs / 1000;
    return count_ <= perSecond_;
  }

 private:
  int perSecond_;
  int count_ = 0;
  int64_t second_ = 0;
};

class Inbox {
 public:
  using Task = std::function<void()>;
  static constexpr size_t kMaxBytes = 16 << 20;

  /// Any thread. A task that carries `bytes` is refused if too much waits; one without never is.
  bool post(Task task, size_t bytes = 0) {
    {
      const std::scoped_lock lock(mutex_);
      if (bytes > 0 && (bytes_ + bytes > kMaxBytes || tasks_.size() >= kMaxTasks))
        return false;
      bytes_ += bytes;
      tasks_.emplace_back(std::move(task), bytes);
    }
    posted_.notify_one();
    return true;
  }

  /// Runs the next task, unless the monotonic clock reaches `untilUs` before there is one.
  void runNext(int64_t untilUs) {
    std::unique_lock lock(mutex_);
    const std::chrono::steady_clock::time_point until{std::chrono::microseconds(untilUs)};
    if (!posted_.wait_until(lock, until, [this] { return !tasks_.empty(); }))
      return;
    const auto [task, bytes] = std::move(tasks_.front());
    tasks_.pop_front();
    bytes_ -= bytes;
    lock.unlock();
    task();
  }

 private:
  static constexpr size_t kMaxTasks = 2048;

  std::mutex mutex_;
  std::condition_variable posted_;
  std::deque<std::pair<Task, size_t>> tasks_;
  size_t bytes_ = 0;
};

}  // namespace nestri::gateway
