// SPDX-License-Identifier: Apache-2.0
// Lets the window thread sleep until SDL has an event or another thread wakes it. SDL's own wake-up goes through the X
// server, and with a gamepad connected SDL polls every millisecond.
#pragma once

#include <SDL.h>

#include <atomic>

namespace nestri::view {

class Alarm {
 public:
  Alarm();
  ~Alarm();
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;

  void listenTo(SDL_Window* window);
  /// For `ms` at most, and not at all if it has rung since the last time. Leaves events in SDL's queue.
  void sleep(int ms);
  /// Any thread.
  void ring();

 private:
  const int bell_;
  int xServer_ = -1;
  std::atomic<bool> hasRung_{false};
  std::atomic<bool> sleepsInSdl_{false};
};

}  // namespace nestri::view
