// SPDX-License-Identifier: Apache-2.0
// Loads graphics driver libraries on demand, because machines without a GPU do not have them.
#pragma once

#include <dlfcn.h>
#include <unistd.h>

#include <memory>
#include <utility>

namespace nestri {

struct CloseLibrary {
  void operator()(void* library) const { dlclose(library); }
};
using LoadedLibrary = std::unique_ptr<void, CloseLibrary>;

/// Null if it is not installed. It is never unloaded, because drivers leave threads and thread-local data behind.
[[nodiscard]] inline LoadedLibrary loadLibrary(const char* name) {
  return LoadedLibrary(dlopen(name, RTLD_NOW | RTLD_LOCAL | RTLD_NODELETE));
}

template <typename Function>
[[nodiscard]] Function* symbol(const LoadedLibrary& library, const char* name) {
  return reinterpret_cast<Function*>(dlsym(library.get(), name));
}

/// A file that is closed with its owner.
class Descriptor {
 public:
  explicit Descriptor(int file) : file_(file) {}
  ~Descriptor() {
    if (file_ >= 0)
      close(file_);
  }
  Descriptor(Descriptor&& other) noexcept : file_(std::exchange(other.file_, -1)) {}
  Descriptor& operator=(const Descriptor&) = delete;
  [[nodiscard]] int get() const { return file_; }

 private:
  int file_;
};

}  // namespace nestri
