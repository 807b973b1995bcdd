// SPDX-License-Identifier: Apache-2.0
// Lets another thread shut down a socket, to unblock a thread that waits for an unresponsive server. Thread-safe.
#pragma once

#include <sys/socket.h>

#include <mutex>

namespace nestri {

class AwaitedSocket {
 public:
  /// -1 = none. Told before a socket is closed, whose number may be another one's at once.
  void use(int socket) {
    const std::scoped_lock lock(mutex_);
    socket_ = socket;
    if (isShut_)
      shutdown(socket_, SHUT_RDWR);
  }

  /// This one and all that follow.
  void shut() {
    const std::scoped_lock lock(mutex_);
    isShut_ = true;
    shutdown(socket_, SHUT_RDWR);
  }

 private:
  std::mutex mutex_;
  int socket_ = -1;
  bool isShut_ = false;
};

}  // namespace nestri
