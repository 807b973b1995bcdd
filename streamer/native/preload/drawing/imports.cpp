// SPDX-License-Identifier: Apache-2.0
// Searches the dynamic sections of the loaded ELF objects.
#include "imports.h"

#include <link.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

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
/// 0 if the object lacks that entry.
ElfW(Addr) entryOf(const dl_phdr_info& object, int tag) {
  for (int index = 0; index < object.dlpi_phnum; ++index) {
    const auto& segment = object.dlpi_phdr[index];
    // The loader relocates only a writable dynamic section. That of the vDSO is not.
    if (segment.p_type != PT_DYNAMIC || (segment.p_flags & PF_W) == 0)
      continue;
    const auto* entry = reinterpret_cast<const ElfW(Dyn)*>(object.dlpi_addr + segment.p_vaddr);
    while (entry->d_tag != DT_NULL && entry->d_tag != tag)
      ++entry;
    return entry->d_tag == tag ? entry->d_un.d_val : 0;
  }
  return 0;
}

template <typename Entry>
const Entry* tableOf(const dl_phdr_info& object, int tag) {
  const ElfW(Addr) address = entryOf(object, tag);
  return address < object.dlpi_addr ? nullptr : reinterpret_cast<const Entry*>(address);
}

Names namesOf(const dl_phdr_info& object) {
  return {tableOf<char>(object, DT_STRTAB), entryOf(object, DT_STRSZ)};
}

/// The page stays writable: the loader may still have to write it, if another thread is loading the object.
void overwrite(ElfW(Addr) address, void* value) {
  const auto pageBytes = static_cast<ElfW(Addr)>(getpagesize());
  if (mprotect(reinterpret_cast<void*>(address - address % pageBytes), pageBytes, PROT_READ | PROT_WRITE) == 0)
    __atomic_store_n(reinterpret_cast<void**>(address), value, __ATOMIC_RELEASE);
}
// NOLINTEND(performance-no-int-to-ptr)

struct Redirection {
  const char* name;
  void* replacement;
};

/// Changes the entry of the object's procedure linkage table.
int redirect(dl_phdr_info* object, size_t, void* data) {
#ifdef __i386__
  using Relocation = Elf32_Rel;
  constexpr int symbolShift = 8;
#else
  using Relocation = Elf64_Rela;
  constexpr int symbolShift = 32;
#endif
  const auto [name, replacement] = *static_cast<const Redirection*>(data);
  const Names names = namesOf(*object);
  const auto* const symbols = tableOf<ElfW(Sym)>(*object, DT_SYMTAB);
  const auto* const calls = tableOf<Relocation>(*object, DT_JMPREL);
  if (symbols == nullptr || calls == nullptr || !(names.has("libGL.so.1") || names.has("libOpenGL.so.0")))
    return 0;
  for (size_t index = entryOf(*object, DT_PLTRELSZ) / sizeof(Relocation); index-- > 0;) {
    const auto& symbol = symbols[calls[index].r_info >> symbolShift];
    if (symbol.st_shndx == SHN_UNDEF && strcmp(names.table + symbol.st_name, name) == 0)
      overwrite(object->dlpi_addr + calls[index].r_offset, replacement);
  }
  return 0;
}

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

void redirectOpenGlImport(const char* name, void* replacement) {
  Redirection wanted{name, replacement};
  dl_iterate_phdr(redirect, &wanted);
}

}  // namespace nestri::drawing
