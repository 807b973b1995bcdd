// SPDX-License-Identifier: Apache-2.0
// The part of libretro's ABI that several files of this library use.
#pragma once

#include <stddef.h>

namespace nestri::states {

using Environment = bool (*)(unsigned, void*);

/// The id of the battery save, for `Core::memory`.
constexpr unsigned kSaveRam = 0;

struct Geometry {
  unsigned width, height, maxWidth, maxHeight;
  float aspectRatio;
};

struct AvInfo {
  Geometry geometry;
  double fps;
  double sampleRate;
};

/// A core's own functions. Only the emulator's thread calls them.
struct Core {
  void (*init)();
  void (*deinit)();
  void (*run)();
  void (*reset)();
  void (*setEnvironment)(Environment);
  void (*getAvInfo)(AvInfo*);
  bool (*unserialize)(const void*, size_t);
  size_t (*serializeSize)();
  bool (*serialize)(void*, size_t);
  void* (*memory)(unsigned);
  size_t (*memorySize)(unsigned);
};

}  // namespace nestri::states
