// SPDX-License-Identifier: Apache-2.0
// Draws through a Vulkan swapchain, on the device that a game would take.
#include "../preload/drawing/vulkan/abi.h"
#include "window.h"

#include <stdio.h>

namespace {

constexpr uint32_t kMaxListed = 16;

void* loader = nullptr;

/// Calls a function that returns nothing. The arguments must have the exact sizes of its parameters.
template <typename... Arguments>
void call(const char* name, Arguments... arguments) {
  symbol<void(Arguments...)>(loader, name)(arguments...);
}

/// The same for a function that returns a VkResult. False if the swapchain is out of date. Exits on any other error.
template <typename... Arguments>
bool require(const char* name, Arguments... arguments) {
  const vk::Result result = symbol<vk::Result(Arguments...)>(loader, name)(arguments...);
  if (result >= 0 || result == vk::kOutOfDate)
    return result >= 0;
  char text[64];
  (void)snprintf(text, sizeof text, " fails with Vulkan error %d", result);
  fail(name, text);
}

struct Gpu {
  void* handle = nullptr;
  vk::DeviceProperties properties{};
};

int rankOf(const Gpu& gpu) {
  if (gpu.handle == nullptr)
    return 0;
  if (gpu.properties.deviceType == vk::kCpu)
    return 1;
  return gpu.properties.deviceType == vk::kDiscreteGpu ? 3 : 2;
}

Gpu bestGpu(void* instance) {
  void* handles[kMaxListed] = {};
  uint32_t count = kMaxListed;
  require("vkEnumeratePhysicalDevices", instance, &count, handles);
  Gpu best;
  for (uint32_t index = 0; index < count; index++) {
    Gpu gpu{.handle = handles[index]};
    call("vkGetPhysicalDeviceProperties", gpu.handle, &gpu.properties);
    if (rankOf(gpu) > rankOf(best))
      best = gpu;
  }
  if (best.handle == nullptr)
    fail("Vulkan has no device");
  return best;
}

uint32_t presentingFamily(const Gpu& gpu, vk::Object surface) {
  vk::QueueFamily families[kMaxListed] = {};
  uint32_t count = kMaxListed;
  call("vkGetPhysicalDeviceQueueFamilyProperties", gpu.handle, &count, families);
  for (uint32_t family = 0; family < count; family++) {
    uint32_t presents = 0;
    require("vkGetPhysicalDeviceSurfaceSupportKHR", gpu.handle, family, surface, &presents);
    if (presents != 0 && (families[family].flags & vk::kGraphicsQueue) != 0)
      return family;
  }
  fail(gpu.properties.name, " cannot present to this display");
}

/// A window with a swapchain.
class Canvas {
 public:
  explicit Canvas(bool isManaged) {
    loader = load("libvulkan.so.1");
    window.show(0, XCB_COPY_FROM_PARENT, isManaged);
    const char* extensions[] = {"VK_KHR_surface", "VK_KHR_xcb_surface"};
    const vk::InstanceInfo wanted{.extensions = {2, extensions}};
    void* instance = nullptr;
    if (symbol<vk::Result(const void*, void*, void**)>(loader, "vkCreateInstance")(&wanted, nullptr, &instance) < 0)
      fail("no Vulkan driver starts");
    const vk::XcbSurfaceInfo target{.connection = window.connection, .window = window.id};
    require("vkCreateXcbSurfaceKHR", instance, &target, nullptr, &surface_);
    gpu = bestGpu(instance);
    createDevice();
  }

  /// Shows four colours as 0xRRGGBB, from the upper left quarter to the lower right.
  void present(const uint32_t (&colours)[4]) {
    const xcb_rectangle_t wanted = window.geometry();
    if (!isCurrent_ || wanted.width != size_.width || wanted.height != size_.height)
      createSwapchain();
    uint32_t index = 0;
    isCurrent_ = require("vkAcquireNextImageKHR", device_, swapchain_, vk::kForever, vk::kNone, acquired_, &index);
    if (!isCurrent_)
      return;
    require("vkWaitForFences", device_, 1U, &acquired_, 1U, vk::kForever);
    require("vkResetFences", device_, 1U, &acquired_);
    record(images_[index % kMaxListed], colours);
    const vk::SubmitInfo submit{.buffers = &commands_};
    require("vkQueueSubmit", queue_, 1U, &submit, vk::kNone);
    require("vkQueueWaitIdle", queue_);
    const vk::PresentInfo shown{.swapchains = &swapchain_, .indices = &index};
    isCurrent_ = require("vkQueuePresentKHR", queue_, &shown);
  }

  Window window;
  Gpu gpu;

 private:
  void createDevice() {
    const uint32_t family = presentingFamily(gpu, surface_);
    const float priority = 1;
    const vk::QueueInfo queue{.family = family, .priorities = &priority};
    const char* extension = "VK_KHR_swapchain";
    const vk::DeviceInfo device{.queues = &queue, .extensions = {1, &extension}};
    require("vkCreateDevice", gpu.handle, &device, nullptr, &device_);
    call("vkGetDeviceQueue", device_, family, 0U, &queue_);
    const vk::CommandPoolInfo pool{.family = family};
    vk::CommandBufferInfo buffer;
    require("vkCreateCommandPool", device_, &pool, nullptr, &buffer.pool);
    require("vkAllocateCommandBuffers", device_, &buffer, &commands_);
    const vk::FenceInfo fence;
    require("vkCreateFence", device_, &fence, nullptr, &acquired_);
  }

  void createSwapchain() {
    require("vkQueueWaitIdle", queue_);
    call("vkDestroySwapchainKHR", device_, swapchain_, nullptr);
    vk::SurfaceCapabilities limits{};
    require("vkGetPhysicalDeviceSurfaceCapabilitiesKHR", gpu.handle, surface_, &limits);
    size_ = limits.size;
    // Every driver has this format for an X window.
    const vk::SwapchainInfo chain{.surface = surface_,
                                  .minImageCount = limits.minImageCount,
                                  .format = vk::kBgraUnorm,
                                  .size = size_,
                                  .usage = vk::kTransferDestinationUsage | vk::kColourAttachmentUsage};
    require("vkCreateSwapchainKHR", device_, &chain, nullptr, &swapchain_);
    uint32_t count = kMaxListed;
    require("vkGetSwapchainImagesKHR", device_, swapchain_, &count, images_);
    createPixels();
  }

  /// Without a render pass, only a copy from a buffer can fill a part of an image.
  void createPixels() {
    call("vkDestroyBuffer", device_, pixels_, nullptr);
    call("vkFreeMemory", device_, memory_, nullptr);
    const vk::BufferInfo buffer{.bytes = 4 * quarterBytes(),
                                .usage = vk::kTransferSourceUsage | vk::kTransferDestinationUsage};
    require("vkCreateBuffer", device_, &buffer, nullptr, &pixels_);
    vk::MemoryRequirements needs{};
    call("vkGetBufferMemoryRequirements", device_, pixels_, &needs);
    const vk::MemoryInfo memory{.bytes = needs.bytes, .type = static_cast<uint32_t>(__builtin_ctz(needs.types))};
    require("vkAllocateMemory", device_, &memory, nullptr, &memory_);
    require("vkBindBufferMemory", device_, pixels_, memory_, uint64_t{0});
  }

  [[nodiscard]] uint64_t quarterBytes() const {
    return uint64_t{(size_.width + 1) / 2} * ((size_.height + 1) / 2) * sizeof(uint32_t);
  }

  void record(vk::Object image, const uint32_t (&colours)[4]) const {
    constexpr uint32_t kOpaque = 0xFF000000;
    const vk::BeginInfo begin;
    require("vkBeginCommandBuffer", commands_, &begin);
    for (uint32_t quarter = 0; quarter < 4; quarter++)
      call("vkCmdFillBuffer", commands_, pixels_, quarter * quarterBytes(), quarterBytes(), colours[quarter] | kOpaque);
    const auto pass = [this](const vk::ImageBarrier& barrier) {
      const vk::MemoryBarrier filled{.sourceAccess = vk::kTransferWrite, .destinationAccess = vk::kTransferRead};
      call("vkCmdPipelineBarrier", commands_, vk::kAllCommandsStage, vk::kAllCommandsStage, 0U, 1U, &filled, 0U,
           nullptr, 1U, &barrier);
    };
    pass({.destinationAccess = vk::kTransferWrite, .newLayout = vk::kTransferDestinationLayout, .image = image});
    for (uint32_t quarter = 0; quarter < 4; quarter++) {
      const uint32_t column = quarter % 2;
      const uint32_t row = quarter / 2;
      const vk::BufferImageCopy part{.offsetBytes = quarter * quarterBytes(),
                                     .x = column * (size_.width / 2),
                                     .y = row * (size_.height / 2),
                                     .size = {(size_.width + column) / 2, (size_.height + row) / 2}};
      call("vkCmdCopyBufferToImage", commands_, pixels_, image, vk::kTransferDestinationLayout, 1U, &part);
    }
    pass({.sourceAccess = vk::kTransferWrite,
          .oldLayout = vk::kTransferDestinationLayout,
          .newLayout = vk::kPresentLayout,
          .image = image});
    require("vkEndCommandBuffer", commands_);
  }

  vk::Object surface_ = vk::kNone;
  void* device_ = nullptr;
  void* queue_ = nullptr;
  void* commands_ = nullptr;
  vk::Object acquired_ = vk::kNone;
  vk::Object swapchain_ = vk::kNone;
  bool isCurrent_ = false;
  vk::Extent size_;
  vk::Object images_[kMaxListed] = {};
  vk::Object pixels_ = vk::kNone;
  vk::Object memory_ = vk::kNone;
};

}  // namespace

void tryVulkan() {
  constexpr uint32_t kMagenta = 0xFF00FF;
  Canvas canvas(false);
  for (int frame = 0; frame < kMaxFrames; frame++) {
    canvas.present({kMagenta, kMagenta, kMagenta, kMagenta});
    if (canvas.window.turnsMagenta())
      succeed(canvas.gpu.properties.name);
  }
  fail("no frame reaches the display from ", canvas.gpu.properties.name);
}

void playVulkan(Pattern pattern) {
  Canvas canvas(true);
  for (;; pattern.awaitNextFrame())
    canvas.present({pattern.colourOf(0), pattern.colourOf(1), pattern.colourOf(2), pattern.colourOf(3)});
}
