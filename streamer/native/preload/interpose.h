// SPDX-License-Identifier: Apache-2.0
// Macros for replacing functions of libc.
#pragma once

#include <dlfcn.h>

#define EXPORT extern "C" __attribute__((visibility("default")))

/// The function that would have been called without this library.
#define NEXT(name)                                                                                                     \
  ([] {                                                                                                                \
    static void* next_ = nullptr;                                                                                      \
    if (next_ == nullptr)                                                                                              \
      next_ = dlsym(RTLD_NEXT, #name);                                                                                 \
    return reinterpret_cast<decltype(&::name)>(next_);                                                                 \
  }())
