// SPDX-License-Identifier: Apache-2.0
#include "alarm.h"

#include <SDL_syswm.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>

namespace nestri::view {

Alarm::Alarm() : bell_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

Alarm::~Alarm() {
  close(bell_);
}

void Alarm::listenTo([[maybe_unused]] SDL_Window* window) {
#ifdef SDL_VIDEO_DRIVER_X11
  SDL_SysWMinfo system{};
  SDL_VERSION(&system.version);
  if (SDL_GetWindowWMInfo(window, &system) && system.subsystem == SDL_SYSWM_X11)
    xServer_ = ConnectionNumber(system.info.x11.display);
#endif
}

void Alarm::sleep(int ms) {
  // Gamepads have to be asked.
  const bool hasGamepads = SDL_NumJoysticks() > 0;
  // Said before `hasRung_` is read, as ring() does it the other way round: one of both sees the other.
  sleepsInSdl_ = xServer_ < 0 && !hasGamepads;
  // Xlib may have read events while it waited for something else.
  SDL_PumpEvents();
  if (!hasRung_ && !SDL_HasEvents(SDL_FIRSTEVENT, SDL_LASTEVENT)) {
    pollfd watched[] = {{bell_, POLLIN, 0}, {xServer_, POLLIN, 0}};
    if (sleepsInSdl_)
      SDL_WaitEventTimeout(nullptr, ms);
    else
      poll(watched, 2, hasGamepads ? std::min(ms, 1) : ms);
  }
  eventfd_t rings = 0;
  eventfd_read(bell_, &rings);
  hasRung_ = false;
}

void Alarm::ring() {
  if (hasRung_.exchange(true))
    return;
  SDL_Event event{.type = SDL_USEREVENT};
  if (sleepsInSdl_)
    SDL_PushEvent(&event);
  else
    eventfd_write(bell_, 1);
}

}  // namespace nestri::view
