// SPDX-License-Identifier: Apache-2.0
// CUDA's OpenGL interop. Mapping a buffer object reads it through the current OpenGL context into "device" memory.
#include "import_fault.h"

#include <GLES3/gl3.h>
#include <dlfcn.h>
#include <ffnvcodec/dynlink_cuda.h>

#include <span>

namespace {

constexpr int kAlreadyMapped = 208;
constexpr int kNotMapped = 211;
constexpr int kInvalidGraphicsContext = 219;

struct Resource {
  GLuint buffer;
  std::vector<uint8_t> bytes;
  bool isMapped = false;
};

/// GStreamer maps the planes of a frame in order on one thread, and then unmaps them all.
thread_local int mappedPlanes = 0;

/// Looked up late, because only a client that uses OpenGL has loaded libEGL.
void* eglSymbol(const char* name) {
  void* library = dlopen("libEGL.so.1", RTLD_LAZY | RTLD_NOLOAD);
  return library == nullptr ? nullptr : dlsym(library, name);
}

bool hasContext() {
  auto* currentContext = reinterpret_cast<void* (*)()>(eglSymbol("eglGetCurrentContext"));
  return currentContext != nullptr && currentContext() != nullptr;
}

template <typename Function>
Function* glFunction(const char* name) {
  return reinterpret_cast<Function*>(reinterpret_cast<void* (*)(const char*)>(eglSymbol("eglGetProcAddress"))(name));
}
#define GL(name) glFunction<decltype(name)>(#name)

bool readBuffer(Resource& resource) {
  GLint size = 0;
  GL(glBindBuffer)(GL_COPY_READ_BUFFER, resource.buffer);
  GL(glGetBufferParameteriv)(GL_COPY_READ_BUFFER, GL_BUFFER_SIZE, &size);
  const auto* bytes = static_cast<const uint8_t*>(GL(glMapBufferRange)(GL_COPY_READ_BUFFER, 0, size, GL_MAP_READ_BIT));
  if (bytes != nullptr) {
    resource.bytes.assign(bytes, bytes + size);
    GL(glUnmapBuffer)(GL_COPY_READ_BUFFER);
  }
  GL(glBindBuffer)(GL_COPY_READ_BUFFER, 0);
  return bytes != nullptr;
}

}  // namespace

extern "C" {

int cuGLGetDevices_v2(unsigned* count, int* devices) {
  if (!hasContext())
    return kInvalidGraphicsContext;
  *count = 1;
  *devices = 0;
  return CUDA_SUCCESS;
}

int cuGraphicsGLRegisterBuffer(void** resource, GLuint buffer) {
  if (!hasContext() || refusesImport())
    return kInvalidGraphicsContext;
  *resource = new Resource{buffer};
  return CUDA_SUCCESS;
}

int cuGraphicsUnregisterResource(void* resource) {
  delete static_cast<Resource*>(resource);
  return CUDA_SUCCESS;
}

int cuGraphicsMapResources(unsigned count, void** resources, uintptr_t stream) {
  constexpr uint8_t kBlackLuma = 16;
  constexpr uint8_t kNoChroma = 128;
  for (void* handle : std::span(resources, count)) {
    auto& resource = *static_cast<Resource*>(handle);
    if (resource.isMapped)
      return kAlreadyMapped;
    if (!hasContext() || !readBuffer(resource))
      return kInvalidGraphicsContext;
    resource.isMapped = true;
    const bool isLuma = mappedPlanes++ == 0;
    if (isLuma)
      recordImport(resource.bytes.size());
    injectImportFault(resource.bytes, stream, isLuma ? kBlackLuma : kNoChroma);
  }
  return CUDA_SUCCESS;
}

int cuGraphicsResourceGetMappedPointer_v2(void** pointer, size_t* size, void* handle) {
  auto& resource = *static_cast<Resource*>(handle);
  *pointer = resource.bytes.data();
  *size = resource.bytes.size();
  return resource.isMapped ? int{CUDA_SUCCESS} : kNotMapped;
}

int cuGraphicsUnmapResources(unsigned count, void** resources) {
  for (void* handle : std::span(resources, count)) {
    if (!std::exchange(static_cast<Resource*>(handle)->isMapped, false))
      return kNotMapped;
    --mappedPlanes;
  }
  return CUDA_SUCCESS;
}
}
