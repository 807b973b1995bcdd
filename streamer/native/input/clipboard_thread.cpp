// SPDX-License-Identifier: Apache-2.0
#include "clipboard_thread.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <chrono>
#include <utility>

namespace nestri {
namespace {

constexpr std::chrono::milliseconds kTimeout{200};
constexpr std::chrono::seconds kRetryDelay{1};

}  // namespace

ClipboardThread::ClipboardThread() : wakeUp_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

ClipboardThread::~ClipboardThread() {
  stop();
  close(wakeUp_);
}

void ClipboardThread::start() {
  thread_ = std::thread([this] {
    while (!closing()) {
      serve();
      // A text that waits for the desktop must not hurry it.
      std::unique_lock lock(mutex_);
      changed_.wait_for(lock, kRetryDelay, [this] { return closing(); });
    }
  });
}

void ClipboardThread::stop() {
  if (!thread_.joinable())
    return;
  {
    const std::scoped_lock lock(mutex_);
    closing_ = true;
  }
  changed_.notify_all();
  eventfd_write(wakeUp_, 1);
  socket.shut();
  thread_.join();
}

void ClipboardThread::set(std::string text) {
  std::unique_lock lock(mutex_);
  text_ = std::move(text);
  isGiven_ = false;
  eventfd_write(wakeUp_, 1);
  changed_.wait_for(lock, kTimeout, [this] { return isGiven_; });
}

std::optional<std::string> ClipboardThread::takeText() {
  eventfd_t count = 0;
  eventfd_read(wakeUp_, &count);
  const std::scoped_lock lock(mutex_);
  return std::exchange(text_, std::nullopt);
}

void ClipboardThread::given() {
  {
    const std::scoped_lock lock(mutex_);
    isGiven_ = true;
  }
  changed_.notify_all();
}

}  // namespace nestri
