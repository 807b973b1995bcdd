// SPDX-License-Identifier: Apache-2.0
// Direct frames for games that draw through Vulkan (ADR 71).
//
// An image whose frame the encoder has goes back to its swapchain unshown, by VK_EXT_swapchain_maintenance1. So the
// driver still does all acquiring, and the layer uses a queue only while the game presents on it.
#pragma once

#include "chains.h"
#include "converter.h"
#include "preload/drawing/direct_sender.h"

namespace nestri::drawing {

constexpr char vulkanSocketVariable[] = "NESTRI_DIRECT_VULKAN";

/// For each of these classes, `prepare` changes what the game creates, and `open` follows if that succeeds. They change
/// nothing unless the runner offers direct frames.
class DirectInstance {
 public:
  void prepare(Extensions& extensions);
  void open(void* handle, vk::GetProcAddr get);

 private:
  friend class DirectDevice;

  [[nodiscard]] bool canRelease(void* gpu) const;

  bool isOn_ = false;
  void (*getProperties_)(void*, vk::DeviceProperties*) = nullptr;
  void (*getFamilies_)(void*, uint32_t*, vk::QueueFamily*) = nullptr;
  void (*getMemory_)(void*, vk::MemoryProperties*) = nullptr;
  vk::Result (*getExtensions_)(void*, const char*, uint32_t*, vk::Extension*) = nullptr;
  vk::Result (*getCapabilities_)(void*, vk::Object, vk::SurfaceCapabilities*) = nullptr;
};

class DirectDevice {
 public:
  /// If it is on afterwards, the caller must enable the feature `kMaintenanceType`.
  void prepare(const DirectInstance& instance, void* gpu, const vk::DeviceInfo& info, Extensions& extensions);
  void open(void* handle, vk::GetProcAddr get) { next_ = {handle, get}; }
  [[nodiscard]] bool isOn() const { return instance_ != nullptr; }

 private:
  friend class DirectSwapchain;
  static constexpr uint32_t maxFamilies = 16;
  static constexpr uint32_t noFamily = maxFamilies;

  [[nodiscard]] bool canCopyFrom(vk::Object surface) const;
  /// `noFamily` if the queue cannot compute.
  [[nodiscard]] uint32_t familyOf(void* queue) const;

  const DirectInstance* instance_ = nullptr;
  void* gpu_ = nullptr;
  NextDevice next_;
  vk::MemoryProperties memory_{};
  /// How many queues that can compute the game has in each family.
  uint32_t queueCounts_[maxFamilies] = {};
};

/// Each has its own connection, because the encoder's approval holds for one window. Vulkan lets only one thread at a
/// time present to a swapchain, replace it or destroy it.
class DirectSwapchain {
 public:
  void prepare(const DirectDevice& device, vk::SwapchainInfo& info);
  void open(vk::Object handle) { source_.swapchain = handle; }
  /// Call it in place of presenting. If it returns false, present `info`, which it may have changed.
  bool sendDirectly(void* queue, vk::PresentInfo& info, vk::Result& result);
  /// All later frames are shown.
  void close();

 private:
  bool publish(void* queue, vk::PresentInfo& info);

  /// Null if frames cannot be direct.
  const DirectDevice* device_ = nullptr;
  VulkanConverter::Source source_;
  VulkanConverter converter_;
  /// The queue for which the converter is open.
  void* queue_ = nullptr;
  DirectSender sender_{vulkanSocketVariable};
};

}  // namespace nestri::drawing
