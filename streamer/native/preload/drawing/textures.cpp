// SPDX-License-Identifier: Apache-2.0
// Makes SDL's software renderer enlarge RetroArch's 16-bit frames cheaply. SDL scales between two pixel formats with
// its slowest loop. So the frame's texture gets the window's format, and pixels are converted at the game's own size.
// Other programs may lock or query their textures, and keep the format that they ask for.
#include "hooks.h"
#include "pacing.h"

#include <errno.h>
#include <string.h>

namespace nestri::drawing {
namespace {

/// SDL_PIXELFORMAT_RGB565 and SDL_PIXELFORMAT_XRGB8888.
constexpr uint32_t rgb565 = 0x15151002;
constexpr uint32_t xrgb8888 = 0x16161804;
constexpr int accessStreaming = 1;

struct Rect {
  int x, y, width, height;
};

/// Null until a texture is converted. RetroArch has one SDL, and draws from one thread.
struct {
  int (*setUserData)(Surface, void*);
  void* (*userData)(Surface);
  int (*query)(Surface, uint32_t*, int*, int*, int*);
  int (*lock)(Surface, const Rect*, void**, int*);
  void (*unlock)(Surface);
} sdl = {};

/// False for an SDL before 2.0.18, and for SDL 3.
bool bindSdl(const void* function) {
  const auto bind = [function]<typename Function>(Function*& target, const char* name) {
    return (target = beside<Function>(function, name)) != nullptr;
  };
  return bind(sdl.query, "SDL_QueryTexture") && bind(sdl.lock, "SDL_LockTexture") &&
         bind(sdl.unlock, "SDL_UnlockTexture") && bind(sdl.setUserData, "SDL_SetTextureUserData") &&
         bind(sdl.userData, "SDL_GetTextureUserData");
}

Surface createTexture(Surface (*real)(Surface, uint32_t, int, int, int), Surface renderer, uint32_t format, int access,
                      int width, int height) {
  // Only software renderers have an interval (sdl.cpp).
  const bool converts = format == rgb565 && access == accessStreaming &&
                        strcmp(program_invocation_short_name, "retroarch") == 0 &&
                        intervalOf(renderer) != unsetInterval && bindSdl(reinterpret_cast<const void*>(real));
  const Surface texture = real(renderer, converts ? xrgb8888 : format, access, width, height);
  if (converts && texture != 0)
    sdl.setUserData(texture, &sdl);
  return texture;
}

/// Repeats each colour's high bits in the new low ones, so that white stays white.
void widenRow(const uint16_t* from, uint32_t* to, int width) {
  for (int x = 0; x < width; ++x) {
    const uint32_t pixel = from[x];
    const uint32_t high = ((pixel & 0xf800) << 8) | ((pixel & 0x7e0) << 5) | ((pixel & 0x1f) << 3);
    to[x] = high | ((high >> 5) & 0x70007) | ((high >> 6) & 0x300);
  }
}

int updateTexture(int (*real)(Surface, const Rect*, const void*, int), Surface texture, const Rect* part,
                  const void* pixels, int pitch) {
  if (sdl.userData == nullptr || texture == 0 || pixels == nullptr || sdl.userData(texture) != &sdl)
    return real(texture, part, pixels, pitch);
  Rect whole = {};
  sdl.query(texture, nullptr, nullptr, &whole.width, &whole.height);
  const Rect rect = part == nullptr ? whole : *part;
  const bool fits =
      rect.x >= 0 && rect.y >= 0 && rect.width <= whole.width - rect.x && rect.height <= whole.height - rect.y;
  void* target = nullptr;
  int targetPitch = 0;
  if (!fits || sdl.lock(texture, &rect, &target, &targetPitch) != 0)
    return -1;
  for (intptr_t y = 0; y < rect.height; ++y) {
    widenRow(reinterpret_cast<const uint16_t*>(static_cast<const char*>(pixels) + (y * pitch)),
             reinterpret_cast<uint32_t*>(static_cast<char*>(target) + (y * targetPitch)), rect.width);
  }
  sdl.unlock(texture);
  return 0;
}

}  // namespace

const Hook textureHooks[] = {
    {"SDL_CreateTexture", Wrappers<createTexture>::wrap},
    {"SDL_UpdateTexture", Wrappers<updateTexture>::wrap},
    {},
};

EXPORT Surface SDL_CreateTexture(Surface renderer, uint32_t format, int access, int width, int height) {
  return Wrappers<createTexture>::callLinked(__func__, renderer, format, access, width, height);
}

EXPORT int SDL_UpdateTexture(Surface texture, const void* part, const void* pixels, int pitch) {
  return Wrappers<updateTexture>::callLinked(__func__, texture, static_cast<const Rect*>(part), pixels, pitch);
}

}  // namespace nestri::drawing
