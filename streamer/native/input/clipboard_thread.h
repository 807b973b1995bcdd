// SPDX-License-Identifier: Apache-2.0
// The thread shared by the X11 and Wayland clipboards. It sleeps until the desktop sends an event or new text is set.
#pragma once

#include "clipboard.h"
#include "common/awaited_socket.h"

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace nestri {

class ClipboardThread : public Clipboard {
 public:
  ~ClipboardThread() override;
  void set(std::string text) final;

 protected:
  ClipboardThread();
  /// Calls `serve` on the thread until the clipboard is closed: once for each connection to the desktop.
  void start();
  /// Ends the thread; the last thing that a destructor's class does.
  void stop();

  /// Connects and serves; returns when the desktop is gone or `closing()`.
  virtual void serve() = 0;
  [[nodiscard]] bool closing() const { return closing_; }
  /// The desktop's, where closing must not wait for its answers.
  AwaitedSocket socket;
  /// Readable when there is a text to give out, or the thread is to end.
  [[nodiscard]] int wakeUp() const { return wakeUp_; }
  /// The text that waits to be given out.
  std::optional<std::string> takeText();
  /// Programs find it now.
  void given();

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<std::string> text_;
  bool isGiven_ = true;
  const int wakeUp_;
  std::atomic<bool> closing_{false};
  std::thread thread_;
};

}  // namespace nestri
