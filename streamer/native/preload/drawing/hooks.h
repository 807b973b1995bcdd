// SPDX-License-Identifier: Apache-2.0
// Replaces functions of libraries that a game may link, or open later and search with dlsym() or GetProcAddress.
// A hook takes the replaced function, followed by that function's arguments.
#pragma once

#include "preload/interpose.h"

namespace nestri::drawing {

struct Hook {
  const char* name;
  /// Returns a function that calls the hook with `real`.
  void* (*wrap)(void* real);
};

/// Each list ends with an entry without a name.
extern const Hook openGlHooks[];
extern const Hook sdlHooks[];
extern const Hook textureHooks[];

/// The function to hand to a game that has looked up `name` and found `real`, which may be null.
void* hooked(const char* name, void* real);

/// Finds a function in any other loaded library, also in one opened with RTLD_LOCAL. Null if there is none.
void* findLoaded(const char* name);

/// Finds a function in the library that holds `function`, and keeps that library loaded. Null if there is none.
void* findBeside(const void* function, const char* name);

template <typename Wanted, typename Known>
Wanted* beside(Known* function, const char* name) {
  return reinterpret_cast<Wanted*>(findBeside(reinterpret_cast<const void*>(function), name));
}

/// Several libraries may have a function of one name and call each other, as ANGLE and the system's EGL do. So each of
/// these functions gets a wrapper of its own.
template <auto hook>
class Wrappers;
template <typename Result, typename... Args, Result (*hook)(Result (*)(Args...), Args...)>
class Wrappers<hook> {
 public:
  using Function = Result (*)(Args...);

  static void* wrap(void* real) {
    const Function wrappers[capacity] = {call<0>, call<1>, call<2>, call<3>};
    for (int slot = 0; slot < capacity; ++slot) {
      void* const taken = __sync_val_compare_and_swap(&reals_[slot], nullptr, real);
      if (taken == nullptr || taken == real)
        return reinterpret_cast<void*>(wrappers[slot]);
    }
    return real;
  }

  /// Serves a game that is linked against the function.
  static Result callLinked(const char* name, Args... args) {
    static void* cached = nullptr;
    void* function = __atomic_load_n(&cached, __ATOMIC_ACQUIRE);
    if (function == nullptr) {
      function = hooked(name, findLoaded(name));
      __atomic_store_n(&cached, function, __ATOMIC_RELEASE);
    }
    return function == nullptr ? Result() : reinterpret_cast<Function>(function)(args...);
  }

 private:
  template <int slot>
  static Result call(Args... args) {
    return hook(reinterpret_cast<Function>(reals_[slot]), args...);
  }

  static constexpr int capacity = 4;
  static inline void* reals_[capacity] = {};
};

}  // namespace nestri::drawing
