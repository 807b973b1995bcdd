// SPDX-License-Identifier: Apache-2.0
// The limiter for GLX and EGL. It takes the swap intervals over from the driver: those that draw on Xvfb ignore them,
// and Mesa's software drivers do not offer GLX's extensions that set them (GLX_EXT_swap_control and its predecessors).
#include "direct_glx.h"
#include "hooks.h"
#include "pacing.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

namespace nestri::drawing {
namespace {

constexpr int glxSwapInterval = 0x20F1;
constexpr int glxMaxSwapInterval = 0x20F2;
constexpr int eglDraw = 0x3059;
constexpr int maxInterval = 8;

/// Follows Mesa's variable: 0 = never wait, 1 = only if the game asks, 2 = unless it declines, 3 = always.
int effectiveInterval(Surface surface, bool hasOwnVsync = false) {
  const char* const variable = getenv("vblank_mode");
  const char mode = variable == nullptr ? '2' : variable[0];
  const int interval = hasOwnVsync && intervalOf(surface) == 0 ? 1 : intervalOf(surface);
  if (mode == '0')
    return 0;
  if (interval == unsetInterval)
    return mode == '1' ? 0 : 1;
  return mode == '3' && interval == 0 ? 1 : interval;
}

/// A negative interval asks that late frames do not wait, which they never do here.
void requestInterval(Surface surface, int interval) {
  setInterval(surface, interval < -maxInterval || interval > maxInterval ? maxInterval : abs(interval));
}

/// What a swap needs of the library that does it. Each thread keeps that of its last swap, because searching is slow.
struct Driver {
  const void* swap;
  void (*finish)();
  /// These take 0, and are null if the driver lacks them.
  int (*setGlxInterval)(unsigned);
  int (*setEglInterval)(void*, int);
  /// SDL_GL_GetSwapInterval, with EGL and if the game has SDL.
  int (*getSdlInterval)(int*);
};

[[gnu::tls_model("initial-exec")]] thread_local Driver lastDriver{};
[[gnu::tls_model("initial-exec")]] thread_local bool isSwapping = false;

template <typename Function>
Function* lookUp(const void* swap, const char* getProcAddress, const char* name) {
  auto* const get = reinterpret_cast<void* (*)(const char*)>(findBeside(swap, getProcAddress));
  return get == nullptr ? nullptr : reinterpret_cast<Function*>(get(name));
}

/// NVIDIA's GLX has only a function that ends the game if it swaps a pbuffer, so the runner sets __GL_SYNC_TO_VBLANK=0.
Driver glxDriver(const void* swap, void* display) {
  auto* const list = reinterpret_cast<const char* (*)(void*, int)>(findBeside(swap, "glXQueryExtensionsString"));
  const char* const extensions = list == nullptr ? nullptr : list(display, 0);
  const bool hasInterval = extensions != nullptr && strstr(extensions, "GLX_MESA_swap_control") != nullptr;
  constexpr char get[] = "glXGetProcAddressARB";
  return {swap, lookUp<void()>(swap, get, "glFinish"),
          hasInterval ? lookUp<int(unsigned)>(swap, get, "glXSwapIntervalMESA") : nullptr, nullptr, nullptr};
}

Driver eglDriver(const void* swap, void*) {
  return {swap, lookUp<void()>(swap, "eglGetProcAddress", "glFinish"), nullptr,
          reinterpret_cast<int (*)(void*, int)>(findBeside(swap, "eglSwapInterval")),
          reinterpret_cast<int (*)(int*)>(findLoaded("SDL_GL_GetSwapInterval"))};
}

/// On Wayland, SDL always gives EGL the interval 0, and waits for the compositor, which is faster than its refresh
/// rate.
bool sdlWantsVsync() {
  if (lastDriver.getSdlInterval == nullptr || getenv("WAYLAND_DISPLAY") == nullptr)
    return false;
  // SDL 2 returns the interval, and SDL 3 stores it.
  constexpr int notStored = -maxInterval - 1;
  int stored = notStored;
  const int returned = lastDriver.getSdlInterval(&stored);
  return (stored == notStored ? returned : stored) != 0;
}

/// Switches the driver's own vsync off, which would hold the frame back. At the end of its scope, it waits until the
/// frame is drawn, so that the driver queues none, and then for the limiter. If one library's swap calls another's,
/// only the outer one does this.
class Swap {
 public:
  template <typename Function>
  Swap(Function* real, Driver (*driverOf)(const void*, void*), void* display, Surface surface) : surface_(surface) {
    if (!isOuter_)
      return;
    isSwapping = true;
    const auto* const swap = reinterpret_cast<const void*>(real);
    if (lastDriver.swap != swap)
      lastDriver = driverOf(swap, display);
    if (lastDriver.setGlxInterval != nullptr)
      lastDriver.setGlxInterval(0);
    if (lastDriver.setEglInterval != nullptr)
      lastDriver.setEglInterval(display, 0);
  }

  ~Swap() {
    if (!isOuter_)
      return;
    if (awaitsDriver() && lastDriver.finish != nullptr)
      lastDriver.finish();
    sleepUntil(finishFrame(surface_, beganNs_, periodNsOf(effectiveInterval(surface_, sdlWantsVsync()))));
    isSwapping = false;
  }

  [[nodiscard]] bool isOuter() const { return isOuter_; }

 private:
  const bool isOuter_ = !isSwapping;
  const int64_t beganNs_ = nowNs();
  Surface surface_;
};

Surface currentDrawable() {
  auto* const current = reinterpret_cast<Surface (*)()>(findLoaded("glXGetCurrentDrawable"));
  return current == nullptr ? 0 : current();
}

void* glxLookUp(void* (*real)(const char*), const char* name) {
  return hooked(name, real(name));
}

const char* glxExtensions(const char* (*real)(void*, int), void* display, int screen) {
  static char* latest = nullptr;
  const char* const own = real(display, screen);
  if (own == nullptr || strstr(own, "GLX_EXT_swap_control") != nullptr)
    return own;
  char* all = __atomic_load_n(&latest, __ATOMIC_ACQUIRE);
  constexpr char added[] = "GLX_EXT_swap_control GLX_MESA_swap_control GLX_SGI_swap_control ";
  if (all != nullptr && strcmp(all + strlen(added), own) == 0)
    return all;
  // Never freed, because the game may keep it.
  if (asprintf(&all, "%s%s", added, own) < 0)
    return own;
  __atomic_store_n(&latest, all, __ATOMIC_RELEASE);
  return all;
}

void glxSwap(void (*real)(void*, Surface), void* display, Surface drawable) {
  const Swap swap(real, glxDriver, display, drawable);
  if (!swap.isOuter() || !sendDirectly(lastDriver.swap, display, drawable))
    real(display, drawable);
}

void glxSetInterval(void (*)(void*, Surface, int), void*, Surface drawable, int interval) {
  requestInterval(drawable, interval);
}

int glxSetCurrentInterval(int (*)(int), int interval) {
  requestInterval(currentDrawable(), interval);
  return 0;
}

int glxCurrentInterval(int (*)()) {
  return effectiveInterval(currentDrawable());
}

void glxQuery(void (*real)(void*, Surface, int, int*), void* display, Surface drawable, int attribute, int* value) {
  if (attribute == glxSwapInterval)
    *value = effectiveInterval(drawable);
  else if (attribute == glxMaxSwapInterval)
    *value = maxInterval;
  else
    real(display, drawable, attribute, value);
}

void* eglLookUp(void* (*real)(const char*), const char* name) {
  return hooked(name, real(name));
}

int eglSwap(int (*real)(void*, Surface), void* display, Surface surface) {
  const Swap swap(real, eglDriver, display, surface);
  return real(display, surface);
}

int eglSwapDamage(int (*real)(void*, Surface, void*, int), void* display, Surface surface, void* areas, int count) {
  const Swap swap(real, eglDriver, display, surface);
  return real(display, surface, areas, count);
}

int eglSetInterval(int (*real)(void*, int), void* display, int interval) {
  auto* const current = beside<Surface(int)>(real, "eglGetCurrentSurface");
  if (current != nullptr && !isSwapping)
    requestInterval(current(eglDraw), interval);
  return real(display, 0);
}

/// A new surface may get the same address.
int eglDestroy(int (*real)(void*, Surface), void* display, Surface surface) {
  setInterval(surface, unsetInterval);
  return real(display, surface);
}

}  // namespace

const Hook openGlHooks[] = {
    {"glXGetProcAddress", Wrappers<glxLookUp>::wrap},
    {"glXGetProcAddressARB", Wrappers<glxLookUp>::wrap},
    {"glXQueryExtensionsString", Wrappers<glxExtensions>::wrap},
    {"glXQueryDrawable", Wrappers<glxQuery>::wrap},
    {"glXSwapBuffers", Wrappers<glxSwap>::wrap},
    {"glXSwapIntervalEXT", Wrappers<glxSetInterval>::wrap},
    {"glXSwapIntervalMESA", Wrappers<glxSetCurrentInterval>::wrap},
    {"glXSwapIntervalSGI", Wrappers<glxSetCurrentInterval>::wrap},
    {"glReadBuffer", Wrappers<selectReadBuffer>::wrap},
    {"glDrawBuffer", Wrappers<selectDrawBuffer>::wrap},
    {"eglGetProcAddress", Wrappers<eglLookUp>::wrap},
    {"eglSwapBuffers", Wrappers<eglSwap>::wrap},
    {"eglSwapInterval", Wrappers<eglSetInterval>::wrap},
    {"eglDestroySurface", Wrappers<eglDestroy>::wrap},
    {"glXGetSwapIntervalMESA", Wrappers<glxCurrentInterval>::wrap},
    {"eglSwapBuffersWithDamageEXT", Wrappers<eglSwapDamage>::wrap},
    {"eglSwapBuffersWithDamageKHR", Wrappers<eglSwapDamage>::wrap},
    {},
};

// Extensions are not exported: games have pointers of the same names, which an export would replace.

EXPORT void* glXGetProcAddress(const char* name) {
  return Wrappers<glxLookUp>::callLinked(__func__, name);
}

EXPORT void* glXGetProcAddressARB(const char* name) {
  return Wrappers<glxLookUp>::callLinked(__func__, name);
}

EXPORT const char* glXQueryExtensionsString(void* display, int screen) {
  return Wrappers<glxExtensions>::callLinked(__func__, display, screen);
}

EXPORT void glXQueryDrawable(void* display, Surface drawable, int attribute, int* value) {
  return Wrappers<glxQuery>::callLinked(__func__, display, drawable, attribute, value);
}

EXPORT void glXSwapBuffers(void* display, Surface drawable) {
  return Wrappers<glxSwap>::callLinked(__func__, display, drawable);
}

EXPORT void* eglGetProcAddress(const char* name) {
  return Wrappers<eglLookUp>::callLinked(__func__, name);
}

EXPORT int eglSwapBuffers(void* display, Surface surface) {
  return Wrappers<eglSwap>::callLinked(__func__, display, surface);
}

EXPORT int eglSwapInterval(void* display, int interval) {
  return Wrappers<eglSetInterval>::callLinked(__func__, display, interval);
}

EXPORT int eglDestroySurface(void* display, Surface surface) {
  return Wrappers<eglDestroy>::callLinked(__func__, display, surface);
}

}  // namespace nestri::drawing
