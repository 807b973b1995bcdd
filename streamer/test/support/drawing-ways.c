// SPDX-License-Identifier: Apache-2.0
// Draws with SDL 2 in the way that its argument names. Prints what draws, and the frame rate of its fastest stretch.
#include <SDL2/SDL.h>
#include <stdio.h>
#include <string.h>

enum { FRAMES = 5, STRETCHES = 2, WARM_UP_FRAMES = 3 };

static SDL_Window* window;
static SDL_Renderer* renderer;

static void draw(int frames) {
  while (frames-- > 0) {
    if (renderer != NULL)
      SDL_RenderPresent(renderer);
    else
      SDL_GL_SwapWindow(window);
  }
}

int main(int count, char** args) {
  const char* way = count > 1 ? args[1] : "";
  const int vsync = strstr(way, "vsync") != NULL;
  const int hasContext = strstr(way, "context") != NULL;
  SDL_RendererInfo info = {.name = "context"};
  SDL_Init(SDL_INIT_VIDEO);
  if (strstr(way, "hint") != NULL)
    SDL_SetHint(SDL_HINT_RENDER_DRIVER, "opengl");
  window = SDL_CreateWindow(way, 0, 0, 64, 64, hasContext || strstr(way, "flag") != NULL ? SDL_WINDOW_OPENGL : 0);
  if (hasContext) {
    if (SDL_GL_CreateContext(window) == NULL || SDL_GL_SetSwapInterval(vsync) != 0 || SDL_GL_GetSwapInterval() != vsync)
      return puts(SDL_GetError());
  } else {
    renderer = SDL_CreateRenderer(window, -1, SDL_RENDERER_ACCELERATED | (vsync ? SDL_RENDERER_PRESENTVSYNC : 0));
    if (SDL_GetRendererInfo(renderer, &info) != 0)
      return puts(SDL_GetError());
  }
#ifdef BINDS_TEXTURES
  if (SDL_GL_BindTexture(SDL_CreateTexture(renderer, SDL_PIXELFORMAT_ARGB8888, 0, 8, 8), NULL, NULL) != 0)
    return puts(SDL_GetError());
#endif
  draw(WARM_UP_FRAMES);
  Uint32 bestMs = SDL_MAX_UINT32;
  for (int stretch = 0; stretch < STRETCHES; ++stretch) {
    const Uint32 startMs = SDL_GetTicks();
    draw(FRAMES);
    const Uint32 tookMs = SDL_GetTicks() - startMs + 1;
    bestMs = SDL_min(bestMs, tookMs);
  }
  printf("%s %u\n", info.name, FRAMES * 1000 / bestMs);
  return 0;
}
