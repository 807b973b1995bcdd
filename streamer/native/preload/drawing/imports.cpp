// SPDX-License-Identifier: Apache-2.0
// Searches the dynamic string tables of the loaded ELF objects.
#include "imports.h"

#include <link.h>
#include <string.h>

namespace nestri::drawing {
namespace {

struct Names {
  const char* table = nullptr;
  size_t sizeBytes = 0;

  bool has(const char* name) const {
    return table != nullptr && memmem(table, sizeBytes, name, strlen(name) + 1) != nullptr;
  }
};

// NOLINTBEGIN(performance-no-int-to-ptr): ELF gives addresses as integers.
Names namesOf(const dl_phdr_info& object) {
  Names names;
  const ElfW(Addr) base = object.dlpi_addr;
  for (int index = 0; index < object.dlpi_phnum; ++index) {
    const auto& segment = object.dlpi_phdr[index];
    // The loader relocates only a writable dynamic section. That of the vDSO is not.
    if (segment.p_type != PT_DYNAMIC || (segment.p_flags & PF_W) == 0)
      continue;
    for (auto* entry = reinterpret_cast<const ElfW(Dyn)*>(base + segment.p_vaddr); entry->d_tag != DT_NULL; ++entry) {
      if (entry->d_tag == DT_STRTAB && entry->d_un.d_ptr >= base)
        names.table = reinterpret_cast<const char*>(entry->d_un.d_ptr);
      if (entry->d_tag == DT_STRSZ)
        names.sizeBytes = entry->d_un.d_val;
    }
  }
  return names;
}
// NOLINTEND(performance-no-int-to-ptr)

int needsOpenGl(dl_phdr_info* object, size_t, void*) {
  const Names names = namesOf(*object);
  const bool isSdl = names.has("SDL_DYNAPI_entry");
  if (isSdl)
    return 0;
  if (names.has("SDL_GL_BindTexture") || names.has("SDL_ComposeCustomBlendMode"))
    return 1;
  const bool callsOpenGl = names.has("glClear") || names.has("glEnable") || names.has("glBegin") ||
                           names.has("glGetString") || names.has("glReadPixels") || names.has("SDL_GL_GetProcAddress");
  const bool hasRenderer = names.has("SDL_CreateRenderer") || names.has("SDL_CreateWindowAndRenderer");
  // A game that can create a context has OpenGL as a second back end. Any other one borrows the renderer's context.
  return callsOpenGl && hasRenderer && !names.has("SDL_GL_CreateContext") ? 1 : 0;
}

}  // namespace

bool needsOpenGlRenderer() {
  return dl_iterate_phdr(needsOpenGl, nullptr) != 0;
}

}  // namespace nestri::drawing
