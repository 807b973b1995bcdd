// SPDX-License-Identifier: Apache-2.0
// The structures of Vulkan for one compute shader with one set of storage buffers, in the manner of abi.h.
#pragma once

#include "abi.h"

#include <stddef.h>

namespace vk {

constexpr uint32_t kComputePipeline = 1;
constexpr uint32_t kComputeShader = 0x20;
constexpr uint32_t kStorageBuffer = 7;

struct Binding {
  uint32_t index = 0;
  uint32_t type = kStorageBuffer;
  uint32_t count = 1;
  uint32_t shaders = kComputeShader;
  const Object* samplers = nullptr;
};

struct SetLayoutInfo {
  Chained header{32};
  uint32_t flags = 0;
  uint32_t count = 0;
  const Binding* bindings = nullptr;
};

struct PoolSize {
  uint32_t type = kStorageBuffer;
  uint32_t count = 0;
};

struct DescriptorPoolInfo {
  Chained header{33};
  uint32_t flags = 0;
  uint32_t maxSets = 1;
  uint32_t sizeCount = 1;
  const PoolSize* sizes = nullptr;
};

struct SetInfo {
  Chained header{34};
  Object pool = kNone;
  uint32_t count = 1;
  const Object* layouts = nullptr;
};

struct BufferRange {
  Object buffer = kNone;
  uint64_t offsetBytes = 0;
  uint64_t bytes = kWholeSize;
};

struct SetWrite {
  Chained header{35};
  Object set = kNone;
  uint32_t binding = 0;
  uint32_t element = 0;
  uint32_t count = 1;
  uint32_t type = kStorageBuffer;
  const void* images = nullptr;
  const BufferRange* buffers = nullptr;
  const void* views = nullptr;
};

struct ShaderInfo {
  Chained header{16};
  uint32_t flags = 0;
  size_t bytes = 0;
  const uint32_t* code = nullptr;
};

struct ConstantRange {
  uint32_t shaders = kComputeShader;
  uint32_t offsetBytes = 0;
  uint32_t bytes = 0;
};

struct PipelineLayoutInfo {
  Chained header{30};
  uint32_t flags = 0;
  uint32_t setCount = 1;
  const Object* sets = nullptr;
  uint32_t constantCount = 1;
  const ConstantRange* constants = nullptr;
};

struct StageInfo {
  Chained header{18};
  uint32_t flags = 0;
  uint32_t kind = kComputeShader;
  Object shader = kNone;
  const char* entry = "main";
  const void* specialization = nullptr;
};

struct ComputePipelineInfo {
  Chained header{29};
  uint32_t flags = 0;
  StageInfo stage;
  Object layout = kNone;
  Object base = kNone;
  int32_t baseIndex = -1;
};

}  // namespace vk
