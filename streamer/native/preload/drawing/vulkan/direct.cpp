// SPDX-License-Identifier: Apache-2.0
#include "direct.h"

namespace nestri::drawing {
namespace {

constexpr char maintenanceExtension[] = "VK_EXT_swapchain_maintenance1";

/// False if the game asks for something that only the driver's present can give, such as the id of
/// VK_KHR_present_wait2, for which it would then wait in vain.
bool canSkip(const vk::PresentInfo& info) {
  for (const vk::Chained* part = info.header.next; part != nullptr; part = part->next) {
    if (part->type != vk::PresentIds::kType && part->type != vk::PresentModes::kType &&
        part->type != vk::PresentFences::kType && part->type != vk::kPresentRegionsType)
      return false;
  }
  return true;
}

}  // namespace

void DirectInstance::prepare(Extensions& extensions) {
  // The loader removes the names that a driver lacks.
  isOn_ = DirectSender(vulkanSocketVariable).isOffered() && extensions.has("VK_KHR_surface");
  if (!isOn_)
    return;
  extensions.add("VK_KHR_get_physical_device_properties2");
  extensions.add("VK_KHR_get_surface_capabilities2");
  extensions.add("VK_EXT_surface_maintenance1");
}

void DirectInstance::open(void* handle, vk::GetProcAddr get) {
  if (!isOn_)
    return;
  bind(getProperties_, get, handle, "vkGetPhysicalDeviceProperties");
  bind(getFamilies_, get, handle, "vkGetPhysicalDeviceQueueFamilyProperties");
  bind(getMemory_, get, handle, "vkGetPhysicalDeviceMemoryProperties");
  bind(getExtensions_, get, handle, "vkEnumerateDeviceExtensionProperties");
  bind(getCapabilities_, get, handle, "vkGetPhysicalDeviceSurfaceCapabilitiesKHR");
}

bool DirectInstance::canRelease(void* gpu) const {
  uint32_t count = 0;
  if (getExtensions_(gpu, nullptr, &count, nullptr) < 0 || count == 0)
    return false;
  auto* const extensions = static_cast<vk::Extension*>(calloc(count, sizeof(vk::Extension)));
  bool isFound = false;
  if (extensions != nullptr && getExtensions_(gpu, nullptr, &count, extensions) >= 0) {
    for (uint32_t index = 0; index < count && !isFound; ++index)
      isFound = strcmp(extensions[index].name, maintenanceExtension) == 0;
  }
  free(extensions);
  return isFound;
}

void DirectDevice::prepare(const DirectInstance& instance, void* gpu, const vk::DeviceInfo& info,
                           Extensions& extensions) {
  if (!instance.isOn_ || !extensions.has("VK_KHR_swapchain"))
    return;
  vk::DeviceProperties properties{};
  instance.getProperties_(gpu, &properties);
  // The CPU would convert more slowly than the encoder does.
  if (properties.deviceType == vk::kCpu || !instance.canRelease(gpu))
    return;
  extensions.add(maintenanceExtension);
  instance_ = &instance;
  gpu_ = gpu;
  instance.getMemory_(gpu, &memory_);
  vk::QueueFamily families[maxFamilies] = {};
  uint32_t familyCount = maxFamilies;
  instance.getFamilies_(gpu, &familyCount, families);
  for (uint32_t index = 0; index < info.queueCount; ++index) {
    const vk::QueueInfo& queues = info.queues[index];
    // vkGetDeviceQueue() does not return queues that have flags.
    if (queues.flags == 0 && queues.family < familyCount && (families[queues.family].flags & vk::kComputeQueue) != 0)
      queueCounts_[queues.family] = queues.count;
  }
}

bool DirectDevice::canCopyFrom(vk::Object surface) const {
  vk::SurfaceCapabilities capabilities{};
  return instance_->getCapabilities_(gpu_, surface, &capabilities) == vk::kSuccess &&
         (capabilities.usages & vk::kTransferSourceUsage) != 0;
}

uint32_t DirectDevice::familyOf(void* queue) const {
  for (uint32_t family = 0; family < maxFamilies; ++family) {
    for (uint32_t index = 0; index < queueCounts_[family]; ++index) {
      void* other = nullptr;
      next_.call("vkGetDeviceQueue", next_.handle, family, index, &other);
      if (other == queue)
        return family;
    }
  }
  return noFamily;
}

void DirectSwapchain::prepare(const DirectDevice& device, vk::SwapchainInfo& info) {
  const bool isBgra = info.format == vk::kBgraUnorm || info.format == vk::kBgraSrgb;
  const bool isRgba = info.format == vk::kRgbaUnorm || info.format == vk::kRgbaSrgb;
  // In the higher modes, the image may be shared with the display.
  const bool isPlain =
      info.mode <= vk::kFifoRelaxed && info.layers == 1 && (info.flags & vk::SwapchainInfo::kIsProtected) == 0;
  if (!device.isOn() || !(isBgra || isRgba) || !isPlain || !device.canCopyFrom(info.surface))
    return;
  info.usage |= vk::kTransferSourceUsage;
  device_ = &device;
  source_ = {.size = {info.size.width, info.size.height}, .isBgra = isBgra};
}

/// True if the frame must not be shown.
bool DirectSwapchain::publish(void* queue, vk::PresentInfo& info) {
  uint8_t* const memory = sender_.isWanted() ? sender_.memoryFor(source_.size) : nullptr;
  if (memory == nullptr)
    return false;
  if (queue_ == nullptr) {
    const uint32_t family = device_->familyOf(queue);
    if (family != DirectDevice::noFamily && converter_.open(device_->next_, device_->memory_, source_, family))
      queue_ = queue;
  }
  const uint8_t* const frame = queue == queue_ ? converter_.convert(queue, info) : nullptr;
  if (frame == nullptr) {
    close();
    return false;
  }
  memcpy(memory, frame, source_.size.frameBytes());
  return sender_.publish();
}

bool DirectSwapchain::sendDirectly(void* queue, vk::PresentInfo& info, vk::Result& result) {
  if (device_ != nullptr && !canSkip(info))
    close();
  if (device_ == nullptr || !publish(queue, info))
    return false;
  const NextDevice& device = device_->next_;
  const vk::ReleaseInfo release{.swapchain = source_.swapchain, .indices = info.indices};
  if (!device.succeeds("vkReleaseSwapchainImagesEXT", device.handle, &release)) {
    close();
    return false;
  }
  const auto* const fences = findIn<vk::PresentFences>(info.header, vk::PresentFences::kType);
  const vk::Object fence = fences == nullptr ? vk::kNone : fences->values[0];
  result = fence == vk::kNone ? vk::kSuccess : device.resultOf("vkQueueSubmit", queue, 0U, nullptr, fence);
  if (info.results != nullptr)
    info.results[0] = result;
  return true;
}

void DirectSwapchain::close() {
  sender_.disconnect();
  converter_.close();
  device_ = nullptr;
}

}  // namespace nestri::drawing
