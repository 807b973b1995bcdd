// SPDX-License-Identifier: Apache-2.0
// Converts a swapchain's images to direct frames on the card, with a compute shader.
#pragma once

#include "layer_abi.h"
#include "preload/drawing/direct_protocol.h"

namespace nestri::drawing {

/// A device as the layer below this one has it.
struct NextDevice {
  void* handle = nullptr;
  vk::GetProcAddr getProcAddr = nullptr;

  /// Calls a function that returns nothing. The arguments must have the exact sizes of its parameters.
  template <typename... Arguments>
  void call(const char* name, Arguments... arguments) const {
    reinterpret_cast<void (*)(Arguments...)>(getProcAddr(handle, name))(arguments...);
  }

  /// The same for a function that returns a VkResult.
  template <typename... Arguments>
  [[nodiscard]] vk::Result resultOf(const char* name, Arguments... arguments) const {
    return reinterpret_cast<vk::Result (*)(Arguments...)>(getProcAddr(handle, name))(arguments...);
  }

  template <typename... Arguments>
  [[nodiscard]] bool succeeds(const char* name, Arguments... arguments) const {
    return resultOf(name, arguments...) == vk::kSuccess;
  }
};

class VulkanConverter {
 public:
  struct Source {
    vk::Object swapchain = vk::kNone;
    direct::Offer size{};
    bool isBgra = false;
  };

  /// Prepares for the queues of one family. Call `close` also if this fails.
  bool open(const NextDevice& device, const vk::MemoryProperties& memory, const Source& source, uint32_t family);
  /// Converts the image that `info` presents, and waits until the card has ended. Once the card has the work, it
  /// removes the semaphores from `info`, because they can be waited for only once. Null after an error.
  const uint8_t* convert(void* queue, vk::PresentInfo& info);
  /// Does nothing if it was never opened.
  void close();

 private:
  static constexpr uint32_t maxImages = 16;

  struct Buffer {
    vk::Object handle = vk::kNone;
    vk::Object memory = vk::kNone;
  };

  template <typename Info>
  bool create(const char* function, const Info& info, vk::Object& object) const {
    const bool isCreated = device_.succeeds(function, device_.handle, &info, nullptr, &object);
    // A driver that fails may leave any value there.
    object = isCreated ? object : vk::kNone;
    return isCreated;
  }

  bool createBuffer(Buffer& buffer, const vk::BufferInfo& info, const vk::MemoryProperties& memory, uint32_t flags);
  bool createDescriptors();
  bool createPipeline();
  bool createCommands(uint32_t family);
  [[nodiscard]] bool record(vk::Object image) const;

  NextDevice device_;
  Source source_;
  vk::Object images_[maxImages] = {};
  /// The image's bytes. A shader that sampled the image would get those of an sRGB format decoded.
  Buffer copy_;
  Buffer frame_;
  void* mappedFrame_ = nullptr;
  vk::Object setLayout_ = vk::kNone;
  vk::Object descriptorPool_ = vk::kNone;
  vk::Object descriptors_ = vk::kNone;
  vk::Object shader_ = vk::kNone;
  vk::Object pipelineLayout_ = vk::kNone;
  vk::Object pipeline_ = vk::kNone;
  vk::Object commandPool_ = vk::kNone;
  void* commands_ = nullptr;
  vk::Object fence_ = vk::kNone;
};

}  // namespace nestri::drawing
