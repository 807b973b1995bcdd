// SPDX-License-Identifier: Apache-2.0
// Splits the rows of a frame between the caller and a helper thread, in bands. The caller never waits for the helper to
// start: if all cores are busy, it processes every band itself. For one caller.
#pragma once

#include <algorithm>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

namespace nestri {

class TwoThreads {
 public:
  /// Even, as colours come for two rows.
  static constexpr int kBandRows = 32;
  /// `thread` is 0 or 1, for what each needs of its own.
  using Work = std::function<void(int firstRow, int rows, int thread)>;

  TwoThreads() = default;
  TwoThreads(const TwoThreads&) = delete;
  TwoThreads& operator=(const TwoThreads&) = delete;

  /// Returns when all rows are done.
  void share(int rows, const Work& work) {
    std::unique_lock lock(mutex_);
    work_ = &work;
    next_ = 0;
    rows_ = rows;
    lock.unlock();
    begun_.notify_one();
    lock.lock();
    takeBands(lock, 0);
    ended_.wait(lock, [this] { return !isHelping_; });
  }

 private:
  void takeBands(std::unique_lock<std::mutex>& lock, int thread) {
    while (next_ < rows_) {
      const int first = next_;
      const int rows = std::min(kBandRows, rows_ - first);
      next_ += rows;
      lock.unlock();
      (*work_)(first, rows, thread);
      lock.lock();
    }
  }

  void help(const std::stop_token& stop) {
    pthread_setname_np(pthread_self(), "colours");
    std::unique_lock lock(mutex_);
    while (begun_.wait(lock, stop, [this] { return next_ < rows_; })) {
      isHelping_ = true;
      takeBands(lock, 1);
      isHelping_ = false;
      ended_.notify_one();
    }
  }

  std::mutex mutex_;
  std::condition_variable_any begun_;
  std::condition_variable ended_;
  const Work* work_ = nullptr;
  int next_ = 0;
  int rows_ = 0;
  bool isHelping_ = false;
  std::jthread helper_{std::bind_front(&TwoThreads::help, this)};
};

}  // namespace nestri
