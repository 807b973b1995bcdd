// SPDX-License-Identifier: Apache-2.0
// Preloaded before the states library, this sees a core as RetroArch does. It plays a gamepad by a script, and writes a
// line for each frame to $PROBE_LOG.
//
// PROBE_INPUT has a hex digit for each frame: the D-pad's up, down, left and right, from the lowest bit.
// PROBE_SLOW_US makes each picture take that long.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

typedef void* (*Dlsym)(void*, const char*);
typedef void (*Video)(const void*, unsigned, unsigned, size_t);
typedef size_t (*Batch)(const int16_t*, size_t);
typedef int16_t (*Input)(unsigned, unsigned, unsigned, unsigned);
typedef bool (*Environment)(unsigned, void*);

static void (*run)(void), (*setVideo)(Video), (*setBatch)(Batch), (*setInput)(Input), (*setEnvironment)(Environment);
static void* (*memory)(unsigned);
static size_t (*memorySize)(unsigned);
static Video video;
static Batch batch;
static Input input;
static Environment environment;
static size_t frame, pairs, pairsBeforePicture;
static uint32_t picture;
static double sampleRate;
static FILE* lines;

static Dlsym next(void) {
  return ((Dlsym)dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34"))(RTLD_NEXT, "dlsym");
}

static uint32_t hash(uint32_t sum, const unsigned char* bytes, size_t size) {
  for (size_t at = 0; at < size; at++)
    sum = sum * 31 + bytes[at];
  return sum;
}

static void onVideo(const void* pixels, unsigned width, unsigned height, size_t pitch) {
  pairsBeforePicture = pairs;
  if (pixels != NULL) {
    picture = 0;
    // Two bytes for each pixel cover at least the left half.
    for (unsigned y = 0; y < height; y++)
      picture = hash(picture, (const unsigned char*)pixels + y * pitch, 2 * width);
  }
  if (getenv("PROBE_SLOW_US") != NULL)
    usleep(atoi(getenv("PROBE_SLOW_US")));
  video(pixels, width, height, pitch);
}

static size_t onBatch(const int16_t* samples, size_t count) {
  pairs += count;
  return batch(samples, count);
}

static int16_t onInput(unsigned port, unsigned device, unsigned index, unsigned id) {
  // RetroArch polls within this call.
  input(port, device, index, id);
  const char* script = getenv("PROBE_INPUT");
  const char digit[] = {frame < strlen(script) ? script[frame] : '0', 0};
  const int buttons = port == 0 && (device & 0xff) == 1 ? (int)strtol(digit, NULL, 16) << 4 : 0;
  return id == 256 ? buttons : id < 16 && (buttons >> id & 1);
}

static bool onEnvironment(unsigned command, void* data) {
  // SET_SYSTEM_AV_INFO: five words of geometry, the frame rate, and the sample rate.
  if (command == 32)
    sampleRate = ((double*)data)[4];
  // GET_AUDIO_VIDEO_ENABLE: RetroArch's null drivers would tell the core to leave out picture and sound.
  if (command == (47 | 0x10000) && data != NULL && getenv("SDL_VIDEODRIVER") == NULL)
    return *(int*)data = 3, true;
  return environment(command, data);
}

static void wrappedRun(void) {
  if (lines == NULL)
    lines = fopen(getenv("PROBE_LOG"), "w");
  pairs = 0;
  run();
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  const unsigned char* save = memory(0);
  fprintf(lines, "%u %u %zu %zu %.3f %.1f\n", picture, save == NULL ? 0 : hash(0, save, memorySize(0)), pairs,
          pairsBeforePicture, now.tv_sec * 1e3 + now.tv_nsec / 1e6, sampleRate);
  fflush(lines);
  frame++;
}

static void wrappedSetVideo(Video callback) {
  video = callback;
  setVideo(onVideo);
}

static void wrappedSetBatch(Batch callback) {
  batch = callback;
  setBatch(onBatch);
}

static void wrappedSetInput(Input callback) {
  input = callback;
  setInput(onInput);
}

static void wrappedSetEnvironment(Environment callback) {
  environment = callback;
  setEnvironment(onEnvironment);
}

__attribute__((noinline)) static void* lookUpInCore(void* library, const char* name) {
  void* found = next()(library, name);
  if (strcmp(name, "retro_get_memory_data") == 0)
    memory = found;
  if (strcmp(name, "retro_get_memory_size") == 0)
    memorySize = found;
  if (strcmp(name, "retro_run") == 0)
    return run = found, wrappedRun;
  if (strcmp(name, "retro_set_video_refresh") == 0)
    return setVideo = found, wrappedSetVideo;
  if (strcmp(name, "retro_set_audio_sample_batch") == 0)
    return setBatch = found, wrappedSetBatch;
  if (strcmp(name, "retro_set_input_state") == 0)
    return setInput = found, wrappedSetInput;
  if (strcmp(name, "retro_set_environment") == 0)
    return setEnvironment = found, wrappedSetEnvironment;
  return found;
}

void* dlsym(void* library, const char* name) {
  if (strncmp(name, "retro_", 6) == 0)
    return lookUpInCore(library, name);
  // This must be a tail call, because RTLD_NEXT depends on the caller's address.
  return next()(library, name);
}
