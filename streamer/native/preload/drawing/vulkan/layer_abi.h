// SPDX-License-Identifier: Apache-2.0
// What only the layer needs of Vulkan's extensions and of its loader's interface. Each `kType` is the structure's
// VkStructureType.
#pragma once

#include "abi.h"

namespace vk {

using GetProcAddr = void* (*)(void* handle, const char* name);

struct Negotiation {
  Chained header;
  uint32_t version;
  GetProcAddr getInstanceProcAddr;
  GetProcAddr getDeviceProcAddr;
  void* getPhysicalDeviceProcAddr;
};

/// What follows a layer. `getDeviceProcAddr` is there only for a device.
struct Link {
  Link* next;
  GetProcAddr getInstanceProcAddr;
  GetProcAddr getDeviceProcAddr;
};

struct LoaderInfo {
  static constexpr uint32_t kInstanceType = 47;
  static constexpr uint32_t kDeviceType = 48;
  static constexpr uint32_t kHasLink = 0;
  Chained header;
  uint32_t content;
  Link* link;
};

struct Extension {
  char name[256];
  uint32_t version;
};

constexpr uint32_t kDeviceLocal = 1;
constexpr uint32_t kHostVisible = 2;
constexpr uint32_t kHostCoherent = 4;
constexpr uint32_t kHostCached = 8;

struct MemoryProperties {
  uint32_t typeCount;
  struct {
    uint32_t flags;
    uint32_t heap;
  } types[32];
  uint32_t heapCount;
  struct {
    uint64_t bytes;
    uint32_t flags;
  } heaps[16];
};

struct Features {
  static constexpr uint32_t kType = 1000059000;
  Chained header;
  uint32_t ofVulkan10[55];
};

/// An extension's structure with a single feature.
struct Feature {
  static constexpr uint32_t kPresentIdType = 1000294001;
  static constexpr uint32_t kPresentWaitType = 1000248000;
  static constexpr uint32_t kMaintenanceType = 1000275000;
  Chained header;
  uint32_t isSupported;
};

/// The structure with the modes between which a swapchain may change.
constexpr uint32_t kSwapchainModesType = 1000275002;

/// A value for each swapchain of a `PresentInfo`.
template <typename Value, uint32_t Type>
struct PerSwapchain {
  static constexpr uint32_t kType = Type;
  Chained header;
  uint32_t count;
  const Value* values;
};
using PresentIds = PerSwapchain<uint64_t, 1000294000>;
using PresentModes = PerSwapchain<uint32_t, 1000275003>;
using PresentFences = PerSwapchain<Object, 1000275001>;
/// The structure that says which parts of an image have changed.
constexpr uint32_t kPresentRegionsType = 1000084000;

struct ReleaseInfo {
  Chained header{1000275005};
  Object swapchain = kNone;
  uint32_t count = 1;
  const uint32_t* indices = nullptr;
};

}  // namespace vk
