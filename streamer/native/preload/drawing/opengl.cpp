// SPDX-License-Identifier: Apache-2.0
// Swap intervals for GLX and EGL. Mesa's software drivers ignore them on X11, and do not offer GLX's extensions that
// set them (GLX_EXT_swap_control and its two predecessors).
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
int effectiveInterval(Surface surface) {
  const char* const variable = getenv("vblank_mode");
  const char mode = variable == nullptr ? '2' : variable[0];
  const int interval = intervalOf(surface);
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

/// Waits at the end of its scope. If one library's swap calls another's, only the outer one waits.
class Swap {
 public:
  explicit Swap(Surface surface) : surface_(surface) { ++depth_; }
  ~Swap() {
    if (--depth_ == 0)
      waitAfterFrame(surface_, effectiveInterval(surface_));
  }

 private:
  [[gnu::tls_model("initial-exec")]] static inline thread_local int depth_ = 0;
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
  const Swap swap(drawable);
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
  const Swap swap(surface);
  return real(display, surface);
}

int eglSwapDamage(int (*real)(void*, Surface, void*, int), void* display, Surface surface, void* areas, int count) {
  const Swap swap(surface);
  return real(display, surface, areas, count);
}

int eglSetInterval(int (*real)(void*, int), void* display, int interval) {
  if (auto* const current = beside<Surface(int)>(real, "eglGetCurrentSurface"))
    requestInterval(current(eglDraw), interval);
  return real(display, interval);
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
