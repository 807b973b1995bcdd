// SPDX-License-Identifier: Apache-2.0
// The structures of Vulkan 1.0 and its swapchain extension that the layer and the frame trial use, so that no Vulkan
// headers are needed to build. The number in each `header` is the structure's VkStructureType.
#pragma once

#include <stdint.h>

namespace vk {

/// Instances, devices, queues and command buffers are pointers. All other objects have 64 bits, also on i386.
using Object = uint64_t;
using Result = int32_t;

constexpr Object kNone = 0;
constexpr uint64_t kForever = ~uint64_t{0};
constexpr uint64_t kWholeSize = ~uint64_t{0};

constexpr Result kSuccess = 0;
constexpr Result kTimeout = 2;
constexpr Result kInitializationFailed = -3;
constexpr Result kOutOfDate = -1000001004;

constexpr uint32_t kDiscreteGpu = 2;
constexpr uint32_t kCpu = 4;
constexpr uint32_t kGraphicsQueue = 1;
constexpr uint32_t kComputeQueue = 2;

constexpr uint32_t kRgbaUnorm = 37;
constexpr uint32_t kRgbaSrgb = 43;
constexpr uint32_t kBgraUnorm = 44;
constexpr uint32_t kBgraSrgb = 50;

constexpr uint32_t kImmediate = 0;
constexpr uint32_t kMailbox = 1;
constexpr uint32_t kFifo = 2;
constexpr uint32_t kFifoRelaxed = 3;
constexpr uint32_t kFifoLatestReady = 1000361000;

constexpr uint32_t kTransferSourceUsage = 1;
constexpr uint32_t kTransferDestinationUsage = 2;
constexpr uint32_t kColourAttachmentUsage = 0x10;
constexpr uint32_t kStorageBufferUsage = 0x20;

constexpr uint32_t kTransferSourceLayout = 6;
constexpr uint32_t kTransferDestinationLayout = 7;
constexpr uint32_t kPresentLayout = 1000001002;

constexpr uint32_t kComputeStage = 0x800;
constexpr uint32_t kTransferStage = 0x1000;
constexpr uint32_t kHostStage = 0x4000;
constexpr uint32_t kAllCommandsStage = 0x10000;

constexpr uint32_t kShaderRead = 0x20;
constexpr uint32_t kShaderWrite = 0x40;
constexpr uint32_t kTransferRead = 0x800;
constexpr uint32_t kTransferWrite = 0x1000;
constexpr uint32_t kHostRead = 0x2000;
constexpr uint32_t kMemoryWrite = 0x10000;

/// The start of every structure.
struct Chained {
  uint32_t type = 0;
  Chained* next = nullptr;
};

struct Names {
  uint32_t count = 0;
  const char* const* names = nullptr;
};

struct Extent {
  uint32_t width = 0;
  uint32_t height = 0;
};

struct InstanceInfo {
  Chained header{1};
  uint32_t flags = 0;
  const void* application = nullptr;
  Names layers;
  Names extensions;
};

struct DeviceProperties {
  uint32_t versionsAndIds[4];
  uint32_t deviceType;
  char name[256];
  /// More than the limits that follow need.
  uint64_t rest[128];
};

struct QueueFamily {
  uint32_t flags;
  uint32_t rest[5];
};

struct QueueInfo {
  Chained header{2};
  uint32_t flags = 0;
  uint32_t family = 0;
  uint32_t count = 1;
  const float* priorities = nullptr;
};

struct DeviceInfo {
  Chained header{3};
  uint32_t flags = 0;
  uint32_t queueCount = 1;
  const QueueInfo* queues = nullptr;
  Names layers;
  Names extensions;
  const void* features = nullptr;
};

struct XcbSurfaceInfo {
  Chained header{1000005000};
  uint32_t flags = 0;
  void* connection = nullptr;
  uint32_t window = 0;
};

struct SurfaceCapabilities {
  uint32_t minImageCount;
  uint32_t maxImageCount;
  Extent size;
  uint32_t other[8];
  uint32_t usages;
};

struct SwapchainInfo {
  static constexpr uint32_t kIsProtected = 2;
  Chained header{1000001000};
  uint32_t flags = 0;
  Object surface = kNone;
  uint32_t minImageCount = 0;
  uint32_t format = 0;
  uint32_t colourSpace = 0;
  Extent size;
  uint32_t layers = 1;
  uint32_t usage = 0;
  uint32_t sharingMode = 0;
  uint32_t familyCount = 0;
  const uint32_t* families = nullptr;
  /// The identity, and opaque.
  uint32_t transform = 1;
  uint32_t alpha = 1;
  uint32_t mode = kFifo;
  uint32_t isClipped = 0;
  Object previous = kNone;
};

struct PresentInfo {
  Chained header{1000001001};
  uint32_t waitCount = 0;
  const Object* waits = nullptr;
  uint32_t swapchainCount = 1;
  const Object* swapchains = nullptr;
  const uint32_t* indices = nullptr;
  Result* results = nullptr;
};

struct BufferInfo {
  Chained header{12};
  uint32_t flags = 0;
  uint64_t bytes = 0;
  uint32_t usage = 0;
  uint32_t sharingMode = 0;
  uint32_t familyCount = 0;
  const uint32_t* families = nullptr;
};

struct MemoryRequirements {
  uint64_t bytes;
  uint64_t alignment;
  /// A bit for each memory type that fits.
  uint32_t types;
};

struct MemoryInfo {
  Chained header{5};
  uint64_t bytes = 0;
  uint32_t type = 0;
};

struct FenceInfo {
  Chained header{8};
  uint32_t flags = 0;
};

struct CommandPoolInfo {
  Chained header{39};
  /// Its command buffers can be recorded again.
  uint32_t flags = 2;
  uint32_t family = 0;
};

struct CommandBufferInfo {
  Chained header{40};
  Object pool = kNone;
  uint32_t level = 0;
  uint32_t count = 1;
};

struct BeginInfo {
  Chained header{42};
  /// It is submitted once.
  uint32_t flags = 1;
  const void* inheritance = nullptr;
};

struct MemoryBarrier {
  Chained header{46};
  uint32_t sourceAccess = 0;
  uint32_t destinationAccess = 0;
};

/// For the colours of a whole image.
struct ImageBarrier {
  Chained header{45};
  uint32_t sourceAccess = 0;
  uint32_t destinationAccess = 0;
  uint32_t oldLayout = 0;
  uint32_t newLayout = 0;
  uint32_t sourceFamily = ~0U;
  uint32_t destinationFamily = ~0U;
  Object image = kNone;
  uint32_t range[5] = {1, 0, 1, 0, 1};
};

/// Between an image's colours and tightly packed rows in a buffer.
struct BufferImageCopy {
  uint64_t offsetBytes = 0;
  Extent padded;
  uint32_t layers[4] = {1, 0, 0, 1};
  uint32_t x = 0;
  uint32_t y = 0;
  uint32_t z = 0;
  Extent size;
  uint32_t depth = 1;
};

struct SubmitInfo {
  Chained header{4};
  uint32_t waitCount = 0;
  const Object* waits = nullptr;
  const uint32_t* waitStages = nullptr;
  uint32_t bufferCount = 1;
  void* const* buffers = nullptr;
  uint32_t signalCount = 0;
  const Object* signals = nullptr;
};

}  // namespace vk
