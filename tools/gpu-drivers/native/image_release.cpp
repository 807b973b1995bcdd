// SPDX-License-Identifier: Apache-2.0
// libvulkan_lvp.so: the system's lavapipe, plus vkReleaseSwapchainImagesEXT if it lacks that, as Debian 12's does.
// NVIDIA's driver has the function. This one serves only programs that use Vulkan on one thread, and comes without the
// rest of its extension.
#include <dlfcn.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <map>
#include <string_view>
#include <vector>

namespace {

using GetProcAddr = void* (*)(void*, const char*);

/// The dynamic linker expands $LIB.
constexpr char kSystemLavapipe[] = "/usr/$LIB/libvulkan_lvp.so";
constexpr char kExtension[] = "VK_EXT_swapchain_maintenance1";

/// VkExtensionProperties.
struct Extension {
  char name[256];
  uint32_t version;
};

struct Header {
  uint32_t type;
  const void* next;
};

/// VkDeviceCreateInfo.
struct DeviceInfo {
  Header header;
  uint64_t queuesAndLayers[4];
  uint32_t extensionCount;
  const char* const* extensions;
  const void* features;
};

/// VkReleaseSwapchainImagesInfoEXT.
struct ReleaseInfo {
  Header header;
  uint64_t swapchain;
  uint32_t count;
  const uint32_t* indices;
};

/// VkSubmitInfo.
struct SubmitInfo {
  Header header{4, nullptr};
  uint64_t waitsAndCommands[5] = {};
  uint32_t signalCount;
  const uint64_t* signals;
};

/// Lavapipe's own functions.
int32_t (*listOwnExtensions)(void*, const char*, uint32_t*, Extension*);
int32_t (*createOwnDevice)(void*, const DeviceInfo*, const void*, void**);
GetProcAddr getOwn;
bool isNeeded = false;
/// The indices of images by their swapchain. For lavapipe, they are still acquired.
std::map<uint64_t, std::vector<uint32_t>> released;

template <typename Result, typename... Arguments>
Result callOwn(void* device, const char* name, Arguments... arguments) {
  return reinterpret_cast<Result (*)(Arguments...)>(getOwn(device, name))(arguments...);
}

int32_t listExtensions(void* gpu, const char* layer, uint32_t* count, Extension* listed) {
  constexpr int32_t kIncomplete = 5;
  uint32_t ownCount = 0;
  listOwnExtensions(gpu, layer, &ownCount, nullptr);
  std::vector<Extension> all(ownCount);
  listOwnExtensions(gpu, layer, &ownCount, all.data());
  isNeeded = std::ranges::none_of(all, [](const Extension& one) { return std::string_view(one.name) == kExtension; });
  if (isNeeded)
    std::memcpy(all.emplace_back(Extension{{}, 1}).name, kExtension, sizeof kExtension);
  *count = listed == nullptr ? all.size() : std::min<size_t>(*count, all.size());
  if (listed != nullptr)
    std::copy_n(all.begin(), *count, listed);
  return *count < all.size() ? kIncomplete : 0;
}

int32_t createDevice(void* gpu, const DeviceInfo* wanted, const void* allocator, void** device) {
  std::vector<const char*> names(wanted->extensions, wanted->extensions + wanted->extensionCount);
  std::erase_if(names, [](std::string_view name) { return isNeeded && name == kExtension; });
  DeviceInfo info = *wanted;
  info.extensionCount = names.size();
  info.extensions = names.data();
  return createOwnDevice(gpu, &info, allocator, device);
}

int32_t release(void*, const ReleaseInfo* info) {
  std::vector<uint32_t>& indices = released[info->swapchain];
  indices.insert(indices.end(), info->indices, info->indices + info->count);
  return 0;
}

int32_t acquire(void* device, uint64_t swapchain, uint64_t timeoutNs, uint64_t semaphore, uint64_t fence,
                uint32_t* index) {
  std::vector<uint32_t>& indices = released[swapchain];
  if (indices.empty())
    return callOwn<int32_t>(device, "vkAcquireNextImageKHR", device, swapchain, timeoutNs, semaphore, fence, index);
  *index = indices.back();
  indices.pop_back();
  void* queue = nullptr;
  callOwn<void>(device, "vkGetDeviceQueue", device, 0U, 0U, &queue);
  const SubmitInfo signal{.signalCount = semaphore == 0 ? 0U : 1U, .signals = &semaphore};
  return callOwn<int32_t>(device, "vkQueueSubmit", queue, 1U, &signal, fence);
}

void destroySwapchain(void* device, uint64_t swapchain, const void* allocator) {
  released.erase(swapchain);
  callOwn<void>(device, "vkDestroySwapchainKHR", device, swapchain, allocator);
}

void* deviceFunction(void* device, const char* function) {
  const std::string_view name(isNeeded ? function : "");
  if (name == "vkReleaseSwapchainImagesEXT")
    return reinterpret_cast<void*>(release);
  if (name == "vkAcquireNextImageKHR")
    return reinterpret_cast<void*>(acquire);
  return name == "vkDestroySwapchainKHR" ? reinterpret_cast<void*>(destroySwapchain) : getOwn(device, function);
}

template <typename Function>
Function* ofSystem(const char* name) {
  return reinterpret_cast<Function*>(dlsym(dlopen(kSystemLavapipe, RTLD_NOW), name));
}

}  // namespace

extern "C" int32_t vk_icdNegotiateLoaderICDInterfaceVersion(uint32_t* version) {
  return ofSystem<int32_t(uint32_t*)>(__func__)(version);
}

extern "C" void* vk_icdGetPhysicalDeviceProcAddr(void* instance, const char* name) {
  return ofSystem<void*(void*, const char*)>(__func__)(instance, name);
}

extern "C" void* vk_icdGetInstanceProcAddr(void* instance, const char* function) {
  void* const found = ofSystem<void*(void*, const char*)>(__func__)(instance, function);
  const auto replace = [found](auto& own, auto* replacement) {
    own = reinterpret_cast<decltype(replacement)>(found);
    return reinterpret_cast<void*>(replacement);
  };
  const std::string_view name(found == nullptr ? "" : function);
  if (name == "vkEnumerateDeviceExtensionProperties")
    return replace(listOwnExtensions, listExtensions);
  if (name == "vkCreateDevice")
    return replace(createOwnDevice, createDevice);
  return name == "vkGetDeviceProcAddr" ? replace(getOwn, deviceFunction) : found;
}
