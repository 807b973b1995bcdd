// SPDX-License-Identifier: Apache-2.0
#include "render_trial.h"

#include "loaded_library.h"

#include <fcntl.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <memory>

namespace nestri {
namespace {

// Of EGL 1.5 and EGL_KHR_platform_gbm.
using EglDisplay = void*;
constexpr unsigned kPlatformGbm = 0x31D7;
constexpr unsigned kOpenGlEs = 0x30A0;
constexpr int32_t kContextVersion = 0x3098;
constexpr int32_t kEndOfAttributes = 0x3038;
constexpr unsigned kRenderer = 0x1F01;

}  // namespace

Result<std::string> tryRenderNode(const std::string& path) {
  const Descriptor node(open(path.c_str(), O_RDWR | O_CLOEXEC));
  if (node.get() < 0)
    return fail("ERR_GPU", path + " cannot be opened: " + std::strerror(errno));
  const LoadedLibrary gbm = loadLibrary("libgbm.so.1");
  const LoadedLibrary egl = loadLibrary("libEGL.so.1");
  if (!gbm || !egl)
    return fail("ERR_GPU", std::string(gbm ? "libEGL.so.1" : "libgbm.so.1") + " is not installed");

  auto* createDevice = symbol<void*(int)>(gbm, "gbm_create_device");
  auto* destroyDevice = symbol<void(void*)>(gbm, "gbm_device_destroy");
  const std::unique_ptr<void, void (*)(void*)> device(createDevice(node.get()), destroyDevice);
  if (!device)
    return fail("ERR_GPU", "no driver for " + path + " allocates buffers (GBM)");

  auto* getProcedure = symbol<void*(const char*)>(egl, "eglGetProcAddress");
  const auto procedure = [&]<typename Function>(const char* name, Function*& target) {
    target = reinterpret_cast<Function*>(getProcedure(name));
    return target != nullptr;
  };
  EglDisplay (*getDisplay)(unsigned, void*, const int32_t*) = nullptr;
  const char* (*getString)(unsigned) = nullptr;
  if (!procedure("eglGetPlatformDisplayEXT", getDisplay) || !procedure("glGetString", getString))
    return fail("ERR_GPU", "libEGL is too old");
  const EglDisplay display = getDisplay(kPlatformGbm, device.get(), nullptr);
  auto* initialize = symbol<unsigned(EglDisplay, int32_t*, int32_t*)>(egl, "eglInitialize");
  if (display == nullptr || initialize(display, nullptr, nullptr) == 0)
    return fail("ERR_GPU", "no driver for " + path + " draws (EGL)");

  symbol<unsigned(unsigned)>(egl, "eglBindAPI")(kOpenGlEs);
  const int32_t attributes[] = {kContextVersion, 2, kEndOfAttributes};
  auto* createContext = symbol<void*(EglDisplay, void*, void*, const int32_t*)>(egl, "eglCreateContext");
  auto* makeCurrent = symbol<unsigned(EglDisplay, void*, void*, void*)>(egl, "eglMakeCurrent");
  void* context = createContext(display, nullptr, nullptr, attributes);
  const bool isCurrent = context != nullptr && makeCurrent(display, nullptr, nullptr, context) != 0;
  const char* renderer = isCurrent ? getString(kRenderer) : nullptr;
  const std::string name = renderer != nullptr ? renderer : "";
  makeCurrent(display, nullptr, nullptr, nullptr);
  symbol<unsigned(EglDisplay)>(egl, "eglTerminate")(display);
  if (name.empty())
    return fail("ERR_GPU", "the driver for " + path + " makes no OpenGL ES context");
  return name;
}

}  // namespace nestri
