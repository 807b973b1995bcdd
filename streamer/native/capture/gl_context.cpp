// SPDX-License-Identifier: Apache-2.0
#include "gl_context.h"

#include <EGL/egl.h>
#include <EGL/eglext.h>
#include <fcntl.h>

#include <cerrno>
#include <cstring>

namespace nestri {

GlContext::GlContext(const std::string& renderNode) : node_(::open(renderNode.c_str(), O_RDWR | O_CLOEXEC)) {}

GlContext::~GlContext() {
  // This also frees the context and its objects.
  if (display_ != nullptr)
    symbol<decltype(eglTerminate)>(egl_, "eglTerminate")(display_);
  if (device_ != nullptr)
    symbol<void(void*)>(gbm_, "gbm_device_destroy")(device_);
}

Result<std::unique_ptr<GlContext>> GlContext::open(const std::string& renderNode) {
  std::unique_ptr<GlContext> context(new GlContext(renderNode));
  if (context->node_.get() < 0)
    return fail("ERR_GPU", renderNode + " cannot be opened: " + std::strerror(errno));
  if (auto created = context->create(renderNode); !created)
    return std::unexpected(created.error());
  return context;
}

Result<void> GlContext::create(const std::string& renderNode) {
  if (!gbm_ || !egl_)
    return fail("ERR_GPU", std::string(gbm_ ? "libEGL.so.1" : "libgbm.so.1") + " is not installed");
  device_ = symbol<void*(int)>(gbm_, "gbm_create_device")(node_.get());
  if (device_ == nullptr)
    return fail("ERR_GPU", "no driver for " + renderNode + " allocates buffers (GBM)");

  auto* getDisplay = function<EGLDisplay(EGLenum, void*, const EGLint*)>("eglGetPlatformDisplayEXT");
  if (getDisplay == nullptr || function<void()>("glGetString") == nullptr)
    return fail("ERR_GPU", "libEGL is too old");
  display_ = getDisplay(EGL_PLATFORM_GBM_KHR, device_, nullptr);
  if (display_ == nullptr || symbol<decltype(eglInitialize)>(egl_, "eglInitialize")(display_, nullptr, nullptr) == 0)
    return fail("ERR_GPU", "no driver for " + renderNode + " draws (EGL)");

  symbol<decltype(eglBindAPI)>(egl_, "eglBindAPI")(EGL_OPENGL_ES_API);
  // Drivers return their newest version that is compatible with this one.
  const EGLint attributes[] = {EGL_CONTEXT_CLIENT_VERSION, 2, EGL_NONE};
  context_ = symbol<decltype(eglCreateContext)>(egl_, "eglCreateContext")(display_, nullptr, nullptr, attributes);
  if (context_ == nullptr || !makeCurrent())
    return fail("ERR_GPU", "the driver for " + renderNode + " makes no OpenGL ES context");
  release();
  return {};
}

bool GlContext::makeCurrent() const {
  return symbol<decltype(eglMakeCurrent)>(egl_, "eglMakeCurrent")(display_, nullptr, nullptr, context_) != 0;
}

void GlContext::release() const {
  symbol<decltype(eglMakeCurrent)>(egl_, "eglMakeCurrent")(display_, nullptr, nullptr, nullptr);
}

}  // namespace nestri
