// SPDX-License-Identifier: Apache-2.0
// The limiter as a Vulkan layer. The driver shows each frame at once, and the game waits afterwards.
//
// DXVK presents on a thread of its own. If that thread slept, the game's next frame would wait for it. So the layer
// offers VK_KHR_present_wait on every driver, and a game that uses it does its waiting there.
#include "direct.h"
#include "preload/drawing/pacing.h"
#include "preload/interpose.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

namespace nestri::drawing {
namespace {

using vk::Chained;
using vk::Object;
using vk::Result;

/// A game that numbers its frames may be so many ahead before presenting blocks too. DXVK allows itself 3.
constexpr int numberedLead = 4;
constexpr int rememberedFrames = 2 * numberedLead;
constexpr uint32_t maxModes = 16;

/// Objects by their handles. Entries stay, and the newest one of a handle counts: games make few of these objects.
template <typename Entry>
class Table {
 public:
  void add(Object key, const Entry& entry) {
    auto* const node = static_cast<Node*>(malloc(sizeof(Node)));
    if (node == nullptr)
      abort();
    *node = {entry, key, __atomic_load_n(&first_, __ATOMIC_RELAXED)};
    while (!__atomic_compare_exchange_n(&first_, &node->next, node, true, __ATOMIC_RELEASE, __ATOMIC_RELAXED)) {
    }
  }

  /// Null if the object was not made through this layer.
  Entry* find(Object key) const {
    Node* node = __atomic_load_n(&first_, __ATOMIC_ACQUIRE);
    while (node != nullptr && node->key != key)
      node = node->next;
    return node == nullptr ? nullptr : &node->entry;
  }

 private:
  struct Node {
    Entry entry;
    Object key;
    Node* next;
  };
  Node* first_ = nullptr;
};

struct Instance {
  void* handle;
  vk::GetProcAddr getProcAddr;
  void (*getFeatures)(void*, vk::Features*);
  Result (*getModes)(void*, Object, uint32_t*, uint32_t*);
  DirectInstance direct;
};

struct Device {
  void* gpu;
  vk::GetProcAddr getProcAddr;
  Result (*createSwapchain)(void*, const vk::SwapchainInfo*, const void*, Object*);
  void (*destroySwapchain)(void*, Object, const void*);
  Result (*present)(void*, const vk::PresentInfo*);
  Result (*waitIdle)(void*);
  bool driverHasIds;
  DirectDevice direct;
};

struct Swapchain {
  bool hasVsync;
  /// A newer swapchain has taken its place.
  bool isRetired;
  /// The last frames that had an id, and when the limiter lets each of them end.
  struct Frame {
    uint64_t id;
    int64_t dueNs;
  } frames[rememberedFrames];
  DirectSwapchain direct;
};

Table<Instance> instances;
Table<Device> devices;
Table<Swapchain> swapchains;
pthread_mutex_t framesMutex = PTHREAD_MUTEX_INITIALIZER;

/// An instance shares this with its GPUs, and a device with its queues.
Object keyOf(void* handle) {
  return *static_cast<uintptr_t*>(handle);
}

/// Returns the functions below this layer, and leaves the loader's list as the next layer expects it.
const vk::Link* takeLink(const Chained& head, uint32_t type) {
  auto* info = findIn<vk::LoaderInfo>(head, type);
  while (info != nullptr && info->content != vk::LoaderInfo::kHasLink)
    info = findIn<vk::LoaderInfo>(info->header, type);
  if (info == nullptr)
    return nullptr;
  const vk::Link* const link = info->link;
  info->link = link->next;
  return link;
}

Result createInstance(const vk::InstanceInfo* wanted, const void* allocator, void** handle) {
  const vk::Link* const link = takeLink(wanted->header, vk::LoaderInfo::kInstanceType);
  if (link == nullptr)
    return vk::kInitializationFailed;
  const vk::GetProcAddr get = link->getInstanceProcAddr;
  Instance instance{};
  vk::InstanceInfo info = *wanted;
  Extensions extensions(info.extensions);
  instance.direct.prepare(extensions);
  const Result result =
      reinterpret_cast<decltype(&createInstance)>(get(nullptr, "vkCreateInstance"))(&info, allocator, handle);
  if (result != vk::kSuccess)
    return result;
  instance.handle = *handle;
  instance.getProcAddr = get;
  instance.direct.open(*handle, get);
  bind(instance.getFeatures, get, *handle, "vkGetPhysicalDeviceFeatures2");
  bind(instance.getModes, get, *handle, "vkGetPhysicalDeviceSurfacePresentModesKHR");
  instances.add(keyOf(*handle), instance);
  return result;
}

void getFeatures(void* gpu, vk::Features* features) {
  instances.find(keyOf(gpu))->getFeatures(gpu, features);
  constexpr uint32_t offered[] = {vk::Feature::kPresentIdType, vk::Feature::kPresentWaitType};
  for (const uint32_t type : offered) {
    if (auto* const feature = findIn<vk::Feature>(features->header, type))
      feature->isSupported = 1;
  }
}

/// Whether the game asks for this feature and the driver has it.
bool driverServes(const Instance& instance, void* gpu, const vk::DeviceInfo& info, uint32_t type) {
  if (findIn<vk::Feature>(info.header, type) == nullptr)
    return false;
  vk::Feature feature{{type, nullptr}, 0};
  vk::Features features{{vk::Features::kType, &feature.header}, {}};
  instance.getFeatures(gpu, &features);
  return feature.isSupported != 0;
}

Result createDevice(void* gpu, const vk::DeviceInfo* wanted, const void* allocator, void** handle) {
  const vk::Link* const link = takeLink(wanted->header, vk::LoaderInfo::kDeviceType);
  if (link == nullptr)
    return vk::kInitializationFailed;
  const Instance& instance = *instances.find(keyOf(gpu));
  const auto serves = [&](uint32_t type) { return driverServes(instance, gpu, *wanted, type); };
  Device device{};
  device.gpu = gpu;
  device.getProcAddr = link->getDeviceProcAddr;
  device.driverHasIds = serves(vk::Feature::kPresentIdType);
  const bool driverWaits = serves(vk::Feature::kPresentWaitType);
  // The loader removes the names of the extensions that the driver lacks, but not their features.
  vk::DeviceInfo info = *wanted;
  const Hidden ids(info.header, vk::Feature::kPresentIdType, !device.driverHasIds);
  const Hidden wait(info.header, vk::Feature::kPresentWaitType, !driverWaits);
  Extensions extensions(info.extensions);
  device.direct.prepare(instance.direct, gpu, info, extensions);
  const Hidden gameMaintenance(info.header, vk::Feature::kMaintenanceType, device.direct.isOn());
  vk::Feature maintenance{{vk::Feature::kMaintenanceType, info.header.next}, 1};
  if (device.direct.isOn())
    info.header.next = &maintenance.header;
  auto* const create = link->getInstanceProcAddr(instance.handle, "vkCreateDevice");
  const Result result = reinterpret_cast<decltype(&createDevice)>(create)(gpu, &info, allocator, handle);
  if (result != vk::kSuccess)
    return result;
  bind(device.createSwapchain, device.getProcAddr, *handle, "vkCreateSwapchainKHR");
  bind(device.destroySwapchain, device.getProcAddr, *handle, "vkDestroySwapchainKHR");
  bind(device.present, device.getProcAddr, *handle, "vkQueuePresentKHR");
  bind(device.waitIdle, device.getProcAddr, *handle, "vkQueueWaitIdle");
  device.direct.open(*handle, device.getProcAddr);
  devices.add(keyOf(*handle), device);
  return result;
}

bool isVsync(uint32_t mode) {
  return mode == vk::kFifo || mode == vk::kFifoRelaxed || mode == vk::kFifoLatestReady;
}

/// The surface's mode that holds no frame back, or else the game's. A room's desktop does not tear in any mode.
uint32_t unqueuedMode(void* gpu, const vk::SwapchainInfo& info) {
  uint32_t modes[maxModes] = {};
  uint32_t count = maxModes;
  if (instances.find(keyOf(gpu))->getModes(gpu, info.surface, &count, modes) < 0)
    return info.mode;
  uint32_t best = info.mode;
  for (uint32_t index = 0; index < count && best != vk::kImmediate; ++index) {
    if (modes[index] == vk::kImmediate || modes[index] == vk::kMailbox)
      best = modes[index];
  }
  return best;
}

Result createSwapchain(void* handle, const vk::SwapchainInfo* wanted, const void* allocator, Object* swapchain) {
  const Device& device = *devices.find(keyOf(handle));
  vk::SwapchainInfo info = *wanted;
  if (isVsync(info.mode))
    info.mode = unqueuedMode(device.gpu, info);
  if (Swapchain* const previous = swapchains.find(info.previous)) {
    __atomic_store_n(&previous->isRetired, true, __ATOMIC_RELAXED);
    previous->direct.close();
  }
  DirectSwapchain direct;
  direct.prepare(device.direct, info);
  const Hidden modes(info.header, vk::kSwapchainModesType);
  const Result result = device.createSwapchain(handle, &info, allocator, swapchain);
  if (result != vk::kSuccess)
    return result;
  direct.open(*swapchain);
  swapchains.add(*swapchain, {isVsync(wanted->mode), false, {}, direct});
  return result;
}

void destroySwapchain(void* handle, Object swapchain, const void* allocator) {
  if (Swapchain* const known = swapchains.find(swapchain))
    known->direct.close();
  devices.find(keyOf(handle))->destroySwapchain(handle, swapchain, allocator);
}

Result presentAtOnce(const Device& device, void* queue, vk::PresentInfo info) {
  Swapchain* const single = info.swapchainCount == 1 ? swapchains.find(info.swapchains[0]) : nullptr;
  if (Result result = vk::kSuccess; single != nullptr && single->direct.sendDirectly(queue, info, result))
    return result;
  const Hidden modes(info.header, vk::PresentModes::kType);
  const Hidden ids(info.header, vk::PresentIds::kType, !device.driverHasIds);
  return device.present(queue, &info);
}

void remember(Swapchain& swapchain, Swapchain::Frame frame) {
  pthread_mutex_lock(&framesMutex);
  memmove(swapchain.frames, swapchain.frames + 1, sizeof swapchain.frames - sizeof frame);
  swapchain.frames[rememberedFrames - 1] = frame;
  pthread_mutex_unlock(&framesMutex);
}

Result present(void* queue, const vk::PresentInfo* info) {
  const int64_t beganNs = nowNs();
  const Device& device = *devices.find(keyOf(queue));
  const Result result = presentAtOnce(device, queue, *info);
  // The driver must not queue the next frame behind this one.
  if (awaitsDriver())
    device.waitIdle(queue);
  const auto* const modes = findIn<vk::PresentModes>(info->header, vk::PresentModes::kType);
  const auto* const ids = findIn<vk::PresentIds>(info->header, vk::PresentIds::kType);
  int64_t wakeNs = 0;
  for (uint32_t index = 0; index < info->swapchainCount; ++index) {
    Swapchain* const swapchain = swapchains.find(info->swapchains[index]);
    if (swapchain == nullptr)
      continue;
    if (modes != nullptr)
      swapchain->hasVsync = isVsync(modes->values[index]);
    const int64_t periodNs = periodNsOf(swapchain->hasVsync ? 1 : 0);
    int64_t dueNs = finishFrame(static_cast<Surface>(info->swapchains[index]), beganNs, periodNs);
    if (ids != nullptr && ids->values != nullptr && ids->values[index] != 0) {
      remember(*swapchain, {ids->values[index], dueNs});
      dueNs -= numberedLead * periodNs;
    }
    wakeNs = dueNs > wakeNs ? dueNs : wakeNs;
  }
  sleepUntil(wakeNs);
  return result;
}

/// When the frame with this id ends. False if the game has not presented it yet.
bool findDue(const Swapchain& swapchain, uint64_t id, int64_t& dueNs) {
  pthread_mutex_lock(&framesMutex);
  const bool isPresented = swapchain.frames[rememberedFrames - 1].id >= id;
  // A frame that is no longer remembered has ended.
  dueNs = 0;
  for (const Swapchain::Frame& frame : swapchain.frames) {
    if (frame.id <= id)
      dueNs = frame.dueNs;
  }
  pthread_mutex_unlock(&framesMutex);
  return isPresented;
}

Result waitForPresent(void*, Object handle, uint64_t id, uint64_t timeoutNs) {
  constexpr int64_t pollNs = 1'000'000;
  constexpr uint64_t foreverNs = INT64_MAX / 2;
  const int64_t limitNs = nowNs() + static_cast<int64_t>(timeoutNs < foreverNs ? timeoutNs : foreverNs);
  const Swapchain* const swapchain = swapchains.find(handle);
  int64_t dueNs = 0;
  while (swapchain != nullptr && !findDue(*swapchain, id, dueNs)) {
    if (__atomic_load_n(&swapchain->isRetired, __ATOMIC_RELAXED))
      return vk::kOutOfDate;
    if (nowNs() >= limitNs)
      return vk::kTimeout;
    sleepUntil(nowNs() + pollNs);
  }
  sleepUntil(dueNs < limitNs ? dueNs : limitNs);
  return dueNs <= limitNs ? vk::kSuccess : vk::kTimeout;
}

template <typename Function>
void* address(Function* function) {
  return reinterpret_cast<void*>(function);
}

void* getDeviceProcAddr(void* handle, const char* name) {
  const auto is = [name](const char* other) { return strcmp(name, other) == 0; };
  if (is("vkGetDeviceProcAddr"))
    return address(getDeviceProcAddr);
  if (is("vkWaitForPresentKHR"))
    return address(waitForPresent);
  const Device& device = *devices.find(keyOf(handle));
  void* const next = device.getProcAddr(handle, name);
  if (device.direct.isOn() && is("vkDestroySwapchainKHR"))
    return address(destroySwapchain);
  if (next != nullptr && is("vkCreateSwapchainKHR"))
    return address(createSwapchain);
  return next != nullptr && is("vkQueuePresentKHR") ? address(present) : next;
}

void* getInstanceProcAddr(void* handle, const char* name) {
  const auto is = [name](const char* other) { return strcmp(name, other) == 0; };
  if (is("vkGetInstanceProcAddr"))
    return address(getInstanceProcAddr);
  if (is("vkCreateInstance"))
    return address(createInstance);
  if (is("vkCreateDevice"))
    return address(createDevice);
  const Instance* const instance = handle == nullptr ? nullptr : instances.find(keyOf(handle));
  void* const next = instance == nullptr ? nullptr : instance->getProcAddr(handle, name);
  const bool listsFeatures = is("vkGetPhysicalDeviceFeatures2") || is("vkGetPhysicalDeviceFeatures2KHR");
  return next != nullptr && listsFeatures ? address(getFeatures) : next;
}

}  // namespace

/// The entry point that the layer's manifest names (frame-limiter.ts). Under Vulkan's own name, this preloaded function
/// could take the place of another layer's.
EXPORT Result nestriNegotiateVulkanLayer(vk::Negotiation* negotiation) {
  constexpr uint32_t version = 2;
  if (negotiation->version < version)
    return vk::kInitializationFailed;
  *negotiation = {negotiation->header, version, getInstanceProcAddr, getDeviceProcAddr, nullptr};
  return vk::kSuccess;
}

}  // namespace nestri::drawing
