// SPDX-License-Identifier: Apache-2.0
// The window size that each player reported last. It is polled, not sent as an event, so that a player who floods the
// channel cannot fill the event queue. Thread-safe.
#pragma once

#include "common/framing.h"

#include <map>
#include <mutex>
#include <string>
#include <utility>

namespace nestri {

class PlayerScreens {
 public:
  void report(const std::string& viewer, FrameSize size) {
    const std::scoped_lock lock(mutex_);
    sizes_[viewer] = size;
  }

  /// The reports since the last call, by viewer.
  std::map<std::string, FrameSize> take() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(sizes_, {});
  }

 private:
  std::mutex mutex_;
  std::map<std::string, FrameSize> sizes_;
};

}  // namespace nestri
