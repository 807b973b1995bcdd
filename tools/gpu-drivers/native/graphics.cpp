// SPDX-License-Identifier: Apache-2.0
// libGLX_nvidia.so.0, which like NVIDIA's is both the GLX and the Vulkan driver. Mesa's software drivers draw, under
// the card's name. As on the H200, GLX ignores vsync, and Vulkan lists the card even if it refuses every swapchain.
#include "test_folder.h"

#include <dlfcn.h>

#include <cstring>
#include <string_view>

namespace {

constexpr char kName[] = "NVIDIA test card";
constexpr uint32_t kDiscreteGpu = 2;
constexpr int32_t kUnknownError = -13;

using GetProcAddr = void* (*)(void*, const char*);

/// The start of VkPhysicalDeviceProperties.
struct Properties {
  uint32_t versionsAndIds[4];
  uint32_t type;
  char name[256];
};

/// The start of VkPhysicalDeviceProperties2.
struct ChainedProperties {
  uint32_t type;
  void* next;
  Properties properties;
};

template <typename Function>
Function* ofMesa(const char* library, const char* name) {
  return reinterpret_cast<Function*>(dlsym(dlopen(library, RTLD_NOW), name));
}

template <typename Function>
Function* ofLavapipe(const char* name) {
  return ofMesa<Function>("libvulkan_lvp.so", name);
}

void (*getProperties)(void*, Properties*);
void (*getChainedProperties)(void*, ChainedProperties*);
GetProcAddr getDeviceProcAddr;

void rename(Properties& properties) {
  properties.type = kDiscreteGpu;
  std::memcpy(properties.name, kName, sizeof kName);
}

void describe(void* gpu, Properties* properties) {
  getProperties(gpu, properties);
  rename(*properties);
}

void describeChained(void* gpu, ChainedProperties* chained) {
  getChainedProperties(gpu, chained);
  rename(chained->properties);
}

int32_t refuseSwapchain() {
  return kUnknownError;
}

void* deviceFunction(void* device, const char* name) {
  if (std::string_view(name) == "vkCreateSwapchainKHR" && isOn("refusesSwapchain"))
    return reinterpret_cast<void*>(refuseSwapchain);
  return getDeviceProcAddr(device, name);
}

using ReadPixels = void(int, int, int, int, unsigned, unsigned, void*);
ReadPixels* readPixels;
void* (*getGlFunction)(const char*);

/// The start of libglvnd's __GLXapiImports.
struct GlxImports {
  void* isScreenSupported;
  void* getProcAddress;
};

void readWithFault(int x, int y, int width, int height, unsigned format, unsigned type, void* pixels) {
  constexpr useconds_t kSlowUs = 4'200'000;
  static int reads = 0;
  if (reads == 0 && setting("readFault") == "slow")
    usleep(kSlowUs);
  if (++reads == 1 || hangOrCrash("readFault") != "frozen")
    readPixels(x, y, width, height, format, type, pixels);
}

template <typename Function>
void* replace(Function*& original, void* found, Function* replacement) {
  original = reinterpret_cast<Function*>(found);
  return reinterpret_cast<void*>(replacement);
}

void* glFunction(const char* name) {
  void* const found = getGlFunction(name);
  const bool hasFault = std::string_view(name) == "glReadPixels" && !setting("readFault").empty();
  return hasFault ? replace(readPixels, found, readWithFault) : found;
}

}  // namespace

// NOLINTNEXTLINE(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): libglvnd looks for this name.
extern "C" int __glx_Main(uint32_t version, const void* exports, void* vendor, void* imports) {
  setenv("force_gl_renderer", kName, 1);
  const int isLoaded = ofMesa<decltype(__glx_Main)>("libGLX_mesa.so.0", __func__)(version, exports, vendor, imports);
  void*& lookUp = static_cast<GlxImports*>(imports)->getProcAddress;
  lookUp = replace(getGlFunction, lookUp, glFunction);
  return isLoaded;
}

extern "C" int32_t vk_icdNegotiateLoaderICDInterfaceVersion(uint32_t* version) {
  // From version 7 on, the loader would ask lavapipe itself for the other entry points.
  *version = *version < 5 ? *version : 5;
  return ofLavapipe<int32_t(uint32_t*)>(__func__)(version);
}

extern "C" void* vk_icdGetPhysicalDeviceProcAddr(void* instance, const char* name) {
  return ofLavapipe<void*(void*, const char*)>(__func__)(instance, name);
}

extern "C" void* vk_icdGetInstanceProcAddr(void* instance, const char* function) {
  void* const found = ofLavapipe<void*(void*, const char*)>(__func__)(instance, function);
  const std::string_view name(function);
  if (found == nullptr)
    return nullptr;
  if (name == "vkGetPhysicalDeviceProperties")
    return replace(getProperties, found, describe);
  if (name.starts_with("vkGetPhysicalDeviceProperties2"))
    return replace(getChainedProperties, found, describeChained);
  return name == "vkGetDeviceProcAddr" ? replace(getDeviceProcAddr, found, deviceFunction) : found;
}
