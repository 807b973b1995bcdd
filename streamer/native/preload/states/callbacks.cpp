// SPDX-License-Identifier: Apache-2.0
#include "callbacks.h"

#include <stdint.h>
#include <string.h>

namespace nestri::states {
namespace {

/// Sound is counted in stereo pairs. A frame at 50 Hz has 960 of them at 48 kHz.
constexpr size_t kHeldPairs = 8'192;
/// RetroArch takes only a part of a larger batch.
constexpr size_t kBatchPairs = 512;
/// Enough for five gamepads whose buttons are read one by one. Further reads cause no run-ahead.
constexpr size_t kMaxReads = 256;

using Video = void (*)(const void*, unsigned, unsigned, size_t);
using Sample = void (*)(int16_t, int16_t);
using Batch = size_t (*)(const int16_t*, size_t);
using Poll = void (*)();
using Input = int16_t (*)(unsigned, unsigned, unsigned, unsigned);

/// RetroArch's callbacks.
Video video = nullptr;
Sample sample = nullptr;
Batch batch = nullptr;
Poll poll = nullptr;
Input input = nullptr;

enum class Frame : uint8_t { none, shown, hidden };

/// Some cores call back from threads of their own. Those calls are passed on as they are.
thread_local Frame frame = Frame::none;

int16_t held[2 * kHeldPairs];
size_t heldPairs = 0;

struct Read {
  unsigned port, device, index, id;
  int16_t value;
};

/// What the last shown frame has read.
Read reads[kMaxReads];
size_t readCount = 0;
bool isPolled = false;

void flushSound() {
  for (size_t at = 0; at < heldPairs; at += kBatchPairs)
    batch(held + (2 * at), heldPairs - at < kBatchPairs ? heldPairs - at : kBatchPairs);
  heldPairs = 0;
}

size_t onBatch(const int16_t* samples, size_t pairs) {
  if (frame == Frame::hidden)
    return pairs;
  if (frame == Frame::shown && heldPairs + pairs > kHeldPairs)
    flushSound();
  if (frame == Frame::none || pairs > kHeldPairs)
    return batch(samples, pairs);
  memcpy(held + (2 * heldPairs), samples, 2 * pairs * sizeof *samples);
  heldPairs += pairs;
  return pairs;
}

void onSample(int16_t left, int16_t right) {
  const int16_t pair[] = {left, right};
  if (frame == Frame::none || batch == nullptr)
    sample(left, right);
  else
    onBatch(pair, 1);
}

void onVideo(const void* pixels, unsigned width, unsigned height, size_t pitch) {
  if (frame != Frame::hidden)
    video(pixels, width, height, pitch);
}

void onPoll() {
  if (frame == Frame::none || !isPolled)
    poll();
}

int16_t onInput(unsigned port, unsigned device, unsigned index, unsigned id) {
  const int16_t value = input(port, device, index, id);
  if (frame == Frame::shown && readCount < kMaxReads)
    reads[readCount++] = {port, device, index, id, value};
  return value;
}

struct Setter {
  const char* name;
  void* (*wrap)(void* real);
};

/// Keeps the callback that RetroArch sets in `theirs`, and gives the core `ours`.
template <auto& theirs, auto ours>
void* wrapSetter(void* real) {
  static void (*setInCore)(decltype(ours)) = nullptr;
  setInCore = reinterpret_cast<decltype(setInCore)>(real);
  void (*const set)(decltype(ours)) = [](decltype(ours) callback) {
    theirs = callback;
    setInCore(callback == nullptr ? nullptr : ours);
  };
  return reinterpret_cast<void*>(set);
}

constexpr Setter kSetters[] = {
    {"retro_set_video_refresh", wrapSetter<video, onVideo>},
    {"retro_set_audio_sample", wrapSetter<sample, onSample>},
    {"retro_set_audio_sample_batch", wrapSetter<batch, onBatch>},
    {"retro_set_input_poll", wrapSetter<poll, onPoll>},
    {"retro_set_input_state", wrapSetter<input, onInput>},
};

const Setter* setterOf(const char* name) {
  for (const Setter& setter : kSetters) {
    if (strcmp(setter.name, name) == 0)
      return &setter;
  }
  return nullptr;
}

}  // namespace

bool isCallbackSetter(const char* name) {
  return setterOf(name) != nullptr;
}

void* wrapCallbackSetter(const char* name, void* real) {
  const Setter* const setter = setterOf(name);
  return real == nullptr || setter == nullptr ? real : setter->wrap(real);
}

void runShownFrame(const Core& core) {
  readCount = 0;
  frame = Frame::shown;
  core.run();
  frame = Frame::none;
  isPolled = false;
  flushSound();
}

void runHiddenFrame(const Core& core) {
  frame = Frame::hidden;
  core.run();
  frame = Frame::none;
}

bool pollForChange() {
  if (poll == nullptr)
    return false;
  poll();
  isPolled = true;
  for (size_t at = 0; at < readCount; ++at) {
    const Read& read = reads[at];
    if (input(read.port, read.device, read.index, read.id) != read.value)
      return true;
  }
  return false;
}

}  // namespace nestri::states
