// SPDX-License-Identifier: Apache-2.0
// An OpenGL ES context on a render node, created as a compositor does it. Driver libraries are loaded on demand, and a
// missing one is named in the error. For one thread at a time.
#pragma once

#include "loaded_library.h"
#include "native/base/error.h"

#include <memory>
#include <string>

namespace nestri {

class GlContext {
 public:
  /// Opens a render node, e.g. `/dev/dri/renderD128`. The context is not current afterwards.
  static Result<std::unique_ptr<GlContext>> open(const std::string& renderNode);
  ~GlContext();
  GlContext(const GlContext&) = delete;
  GlContext& operator=(const GlContext&) = delete;

  /// Makes it the calling thread's context. Call release() before another thread uses or destroys it.
  [[nodiscard]] bool makeCurrent() const;
  void release() const;

  /// The EGLDisplay.
  [[nodiscard]] void* display() const { return display_; }
  /// A function of EGL or OpenGL ES. It may be null if the driver lacks it.
  template <typename Function>
  [[nodiscard]] Function* function(const char* name) const {
    return reinterpret_cast<Function*>(symbol<void*(const char*)>(egl_, "eglGetProcAddress")(name));
  }

 private:
  explicit GlContext(const std::string& renderNode);
  Result<void> create(const std::string& renderNode);

  const LoadedLibrary gbm_ = loadLibrary("libgbm.so.1");
  const LoadedLibrary egl_ = loadLibrary("libEGL.so.1");
  const Descriptor node_;
  void* device_ = nullptr;
  void* display_ = nullptr;
  void* context_ = nullptr;
};

}  // namespace nestri
