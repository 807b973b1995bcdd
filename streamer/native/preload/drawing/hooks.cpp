// SPDX-License-Identifier: Apache-2.0
// Finds the replaced functions, and replaces dlsym(), through which SDL, GLFW and Wine load OpenGL.
#include "hooks.h"

#include "pacing.h"

#include <limits.h>
#include <link.h>
#include <stdio.h>
#include <string.h>

namespace nestri::drawing {
namespace {

using Dlsym = void* (*)(void*, const char*);

Dlsym realDlsym() {
  static void* cached = nullptr;
  void* function = __atomic_load_n(&cached, __ATOMIC_RELAXED);
  if (function == nullptr) {
    function = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34");
    __atomic_store_n(&cached, function, __ATOMIC_RELAXED);
  }
  return reinterpret_cast<Dlsym>(function);
}

const Hook* hookIn(const Hook* hooks, const char* name) {
  for (const Hook* hook = hooks; hook->name != nullptr; ++hook) {
    if (strcmp(hook->name, name) == 0)
      return hook;
  }
  return nullptr;
}

const Hook* hookOf(const char* name) {
  if (name[0] != 'S' && name[0] != 'X')
    return hookIn(openGlHooks, name);
  const Hook* const hook = hookIn(sdlHooks, name);
  return hook != nullptr ? hook : hookIn(textureHooks, name);
}

bool isOurs(const void* function) {
  Dl_info its;
  Dl_info ours;
  return dladdr(function, &its) != 0 && dladdr(sdlHooks, &ours) != 0 && its.dli_fbase == ours.dli_fbase;
}

/// The library stays loaded if it has the function, because wrappers remember addresses.
void* findIn(const char* path, const char* name) {
  void* const library = dlopen(path, RTLD_LAZY | RTLD_NOLOAD);
  void* const function = library == nullptr ? nullptr : realDlsym()(library, name);
  if (function != nullptr && !isOurs(function))
    return function;
  if (library != nullptr)
    dlclose(library);
  // The game must not take our failure for its own.
  dlerror();
  return nullptr;
}

struct NthLibrary {
  int toSkip;
  char path[PATH_MAX];
};

int copyNthPath(dl_phdr_info* library, size_t, void* data) {
  auto* const wanted = static_cast<NthLibrary*>(data);
  if (wanted->toSkip-- > 0)
    return 0;
  snprintf(wanted->path, sizeof wanted->path, "%s", library->dlpi_name);
  return 1;
}

/// Not inlined, because its variables could keep dlsym() from making a tail call.
[[gnu::noinline]] void* lookUpHooked(void* library, const char* name) {
  void* const function = realDlsym()(library, name);
  // Our own export must not tell a game that it has loaded OpenGL or SDL. The second search sets dlerror().
  if (isOurs(function) && findLoaded(name) == nullptr) {
    realDlsym()(RTLD_NEXT, name);
    return nullptr;
  }
  return hooked(name, function);
}

}  // namespace

void* hooked(const char* name, void* real) {
  const Hook* const hook = real == nullptr ? nullptr : hookOf(name);
  if (hook == nullptr || refreshHz() == 0 || isOurs(real))
    return real;
  // SDL opens and closes OpenGL several times. At a new address each time, it would use up the wrappers.
  findBeside(real, name);
  return hook->wrap(real);
}

void* findLoaded(const char* name) {
  void* function = realDlsym()(RTLD_NEXT, name);
  // One pass for each library, because dlopen() within a pass can deadlock.
  for (int index = 0; function == nullptr; ++index) {
    NthLibrary library{index, {}};
    if (dl_iterate_phdr(copyNthPath, &library) == 0)
      break;
    function = findIn(library.path, name);
  }
  return function;
}

void* findBeside(const void* function, const char* name) {
  Dl_info info;
  return dladdr(function, &info) == 0 ? nullptr : findIn(info.dli_fname, name);
}

}  // namespace nestri::drawing

EXPORT void* dlsym(void* library, const char* name) noexcept {
  using namespace nestri::drawing;
  if (library != RTLD_NEXT && hookOf(name) != nullptr)
    return lookUpHooked(library, name);
  // This must be a tail call: RTLD_NEXT and RTLD_DEFAULT depend on the caller's address.
  return realDlsym()(library, name);
}
