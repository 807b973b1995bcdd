// SPDX-License-Identifier: Apache-2.0
#include "converter.h"

#include "compute_abi.h"
#include "to_i420.gen.h"

namespace nestri::drawing {
namespace {

/// These two are as in to_i420.comp.
constexpr vk::Extent groupWords{32, 4};
struct Parameters {
  direct::Offer size;
  vk::Extent sizeWords;
  uint32_t isBgra;
};

constexpr uint32_t maxWaits = 16;
constexpr uint32_t wordBytes = 4;

}  // namespace

bool VulkanConverter::open(const NextDevice& device, const vk::MemoryProperties& memory, const Source& source,
                           uint32_t family) {
  device_ = device;
  source_ = source;
  const vk::BufferInfo copy{.bytes = uint64_t{source.size.widthPx} * source.size.heightPx * wordBytes,
                            .usage = vk::kStorageBufferUsage | vk::kTransferDestinationUsage};
  const vk::BufferInfo frame{.bytes = source.size.frameBytes(), .usage = vk::kStorageBufferUsage};
  uint32_t imageCount = maxImages;
  // The CPU reads memory that is not cached too slowly to gain anything.
  return device.succeeds("vkGetSwapchainImagesKHR", device.handle, source.swapchain, &imageCount, images_) &&
         createBuffer(copy_, copy, memory, vk::kDeviceLocal) &&
         createBuffer(frame_, frame, memory, vk::kHostVisible | vk::kHostCoherent | vk::kHostCached) &&
         device.succeeds("vkMapMemory", device.handle, frame_.memory, uint64_t{0}, vk::kWholeSize, 0U, &mappedFrame_) &&
         createDescriptors() && createPipeline() && createCommands(family);
}

bool VulkanConverter::createBuffer(Buffer& buffer, const vk::BufferInfo& info, const vk::MemoryProperties& memory,
                                   uint32_t flags) {
  if (!create("vkCreateBuffer", info, buffer.handle))
    return false;
  vk::MemoryRequirements needs{};
  device_.call("vkGetBufferMemoryRequirements", device_.handle, buffer.handle, &needs);
  for (uint32_t type = 0; type < memory.typeCount; ++type) {
    if ((needs.types >> type & 1) != 0 && (memory.types[type].flags & flags) == flags) {
      return create("vkAllocateMemory", vk::MemoryInfo{.bytes = needs.bytes, .type = type}, buffer.memory) &&
             device_.succeeds("vkBindBufferMemory", device_.handle, buffer.handle, buffer.memory, uint64_t{0});
    }
  }
  return false;
}

bool VulkanConverter::createDescriptors() {
  const vk::Binding bindings[] = {{.index = 0}, {.index = 1}};
  const vk::PoolSize size{.count = 2};
  if (!create("vkCreateDescriptorSetLayout", vk::SetLayoutInfo{.count = 2, .bindings = bindings}, setLayout_) ||
      !create("vkCreateDescriptorPool", vk::DescriptorPoolInfo{.sizes = &size}, descriptorPool_))
    return false;
  const vk::SetInfo set{.pool = descriptorPool_, .layouts = &setLayout_};
  if (!device_.succeeds("vkAllocateDescriptorSets", device_.handle, &set, &descriptors_))
    return false;
  const vk::BufferRange buffers[] = {{.buffer = copy_.handle}, {.buffer = frame_.handle}};
  const vk::SetWrite writes[] = {{.set = descriptors_, .binding = 0, .buffers = &buffers[0]},
                                 {.set = descriptors_, .binding = 1, .buffers = &buffers[1]}};
  device_.call("vkUpdateDescriptorSets", device_.handle, 2U, writes, 0U, nullptr);
  return true;
}

bool VulkanConverter::createPipeline() {
  const vk::ConstantRange constants{.bytes = sizeof(Parameters)};
  const vk::PipelineLayoutInfo layout{.sets = &setLayout_, .constants = &constants};
  if (!create("vkCreateShaderModule", vk::ShaderInfo{.bytes = sizeof toI420Spirv, .code = toI420Spirv}, shader_) ||
      !create("vkCreatePipelineLayout", layout, pipelineLayout_))
    return false;
  const vk::ComputePipelineInfo info{.stage = {.shader = shader_}, .layout = pipelineLayout_};
  return device_.succeeds("vkCreateComputePipelines", device_.handle, vk::kNone, 1U, &info, nullptr, &pipeline_);
}

bool VulkanConverter::createCommands(uint32_t family) {
  if (!create("vkCreateCommandPool", vk::CommandPoolInfo{.family = family}, commandPool_))
    return false;
  const vk::CommandBufferInfo info{.pool = commandPool_};
  if (!device_.succeeds("vkAllocateCommandBuffers", device_.handle, &info, &commands_))
    return false;
  // The layers below find their state by the first word. The loader sets it only for the game's command buffers.
  *static_cast<void**>(commands_) = *static_cast<void**>(device_.handle);
  return create("vkCreateFence", vk::FenceInfo{}, fence_);
}

bool VulkanConverter::record(vk::Object image) const {
  const vk::BeginInfo begin;
  if (!device_.succeeds("vkBeginCommandBuffer", commands_, &begin))
    return false;
  const auto order = [this](uint32_t before, uint32_t after, const vk::MemoryBarrier& memory,
                            const vk::ImageBarrier* layout) {
    const uint32_t layouts = layout == nullptr ? 0 : 1;
    device_.call("vkCmdPipelineBarrier", commands_, before, after, 0U, 1U, &memory, 0U, nullptr, layouts, layout);
  };
  const vk::ImageBarrier toCopy{.sourceAccess = vk::kMemoryWrite,
                                .destinationAccess = vk::kTransferRead,
                                .oldLayout = vk::kPresentLayout,
                                .newLayout = vk::kTransferSourceLayout,
                                .image = image};
  order(vk::kAllCommandsStage, vk::kTransferStage, {}, &toCopy);
  const direct::Offer size = source_.size;
  const vk::BufferImageCopy whole{.size = {size.widthPx, size.heightPx}};
  device_.call("vkCmdCopyImageToBuffer", commands_, image, vk::kTransferSourceLayout, copy_.handle, 1U, &whole);
  const vk::ImageBarrier back{.oldLayout = vk::kTransferSourceLayout, .newLayout = vk::kPresentLayout, .image = image};
  order(vk::kTransferStage, vk::kAllCommandsStage,
        {.sourceAccess = vk::kTransferWrite, .destinationAccess = vk::kShaderRead}, &back);

  const vk::Extent words{size.strideBytes() / wordBytes, size.rows()};
  const Parameters parameters{size, words, source_.isBgra};
  device_.call("vkCmdBindPipeline", commands_, vk::kComputePipeline, pipeline_);
  device_.call("vkCmdBindDescriptorSets", commands_, vk::kComputePipeline, pipelineLayout_, 0U, 1U, &descriptors_, 0U,
               nullptr);
  device_.call("vkCmdPushConstants", commands_, pipelineLayout_, vk::kComputeShader, 0U, uint32_t{sizeof parameters},
               &parameters);
  device_.call("vkCmdDispatch", commands_, (words.width + groupWords.width - 1) / groupWords.width,
               (words.height + groupWords.height - 1) / groupWords.height, 1U);
  order(vk::kComputeStage, vk::kHostStage, {.sourceAccess = vk::kShaderWrite, .destinationAccess = vk::kHostRead},
        nullptr);
  return device_.succeeds("vkEndCommandBuffer", commands_);
}

const uint8_t* VulkanConverter::convert(void* queue, vk::PresentInfo& info) {
  uint32_t stages[maxWaits];
  for (uint32_t& stage : stages)
    stage = vk::kAllCommandsStage;
  const vk::SubmitInfo submit{
      .waitCount = info.waitCount, .waits = info.waits, .waitStages = stages, .buffers = &commands_};
  if (info.waitCount > maxWaits || !record(images_[info.indices[0] % maxImages]) ||
      !device_.succeeds("vkQueueSubmit", queue, 1U, &submit, fence_))
    return nullptr;
  info.waitCount = 0;
  const bool hasEnded = device_.succeeds("vkWaitForFences", device_.handle, 1U, &fence_, 1U, vk::kForever) &&
                        device_.succeeds("vkResetFences", device_.handle, 1U, &fence_);
  return hasEnded ? static_cast<const uint8_t*>(mappedFrame_) : nullptr;
}

void VulkanConverter::close() {
  const auto destroy = [this](const char* function, vk::Object object) {
    if (object != vk::kNone)
      device_.call(function, device_.handle, object, nullptr);
  };
  destroy("vkDestroyFence", fence_);
  destroy("vkDestroyCommandPool", commandPool_);
  destroy("vkDestroyPipeline", pipeline_);
  destroy("vkDestroyPipelineLayout", pipelineLayout_);
  destroy("vkDestroyShaderModule", shader_);
  destroy("vkDestroyDescriptorPool", descriptorPool_);
  destroy("vkDestroyDescriptorSetLayout", setLayout_);
  destroy("vkDestroyBuffer", frame_.handle);
  destroy("vkFreeMemory", frame_.memory);
  destroy("vkDestroyBuffer", copy_.handle);
  destroy("vkFreeMemory", copy_.memory);
  *this = {};
}

}  // namespace nestri::drawing
