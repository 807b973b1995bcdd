// SPDX-License-Identifier: Apache-2.0
// Reads and changes what a game passes to Vulkan: chains of structures, and lists of extensions.
#pragma once

#include "layer_abi.h"

#include <stdlib.h>
#include <string.h>

namespace nestri::drawing {

template <typename Function>
void bind(Function*& function, vk::GetProcAddr get, void* handle, const char* name) {
  function = reinterpret_cast<Function*>(get(handle, name));
}

template <typename Wanted>
Wanted* findIn(const vk::Chained& head, uint32_t type) {
  vk::Chained* found = head.next;
  while (found != nullptr && found->type != type)
    found = found->next;
  return reinterpret_cast<Wanted*>(found);
}

/// Hides a structure of the game's chain from the driver, until the end of its scope.
class Hidden {
 public:
  Hidden(vk::Chained& head, uint32_t type, bool isWanted = true) : before_(&head) {
    while (before_->next != nullptr && before_->next->type != type)
      before_ = before_->next;
    hidden_ = isWanted ? before_->next : nullptr;
    if (hidden_ != nullptr)
      before_->next = hidden_->next;
  }
  Hidden(const Hidden&) = delete;
  Hidden& operator=(const Hidden&) = delete;
  ~Hidden() {
    if (hidden_ != nullptr)
      before_->next = hidden_;
  }

 private:
  vk::Chained* before_;
  vk::Chained* hidden_;
};

/// Adds to a list of extensions, without writing to the game's array. The list is valid until the end of its scope.
class Extensions {
 public:
  explicit Extensions(vk::Names& list) : list_(list) {}
  Extensions(const Extensions&) = delete;
  Extensions& operator=(const Extensions&) = delete;
  ~Extensions() { free(static_cast<void*>(copy_)); }

  [[nodiscard]] bool has(const char* name) const {
    for (uint32_t index = 0; index < list_.count; ++index) {
      if (strcmp(list_.names[index], name) == 0)
        return true;
    }
    return false;
  }

  void add(const char* name) {
    if (has(name))
      return;
    auto** const longer = static_cast<const char**>(calloc(list_.count + 1, sizeof name));
    if (longer == nullptr)
      abort();
    for (uint32_t index = 0; index < list_.count; ++index)
      longer[index] = list_.names[index];
    longer[list_.count] = name;
    free(static_cast<void*>(copy_));
    copy_ = longer;
    list_ = {list_.count + 1, longer};
  }

 private:
  vk::Names& list_;
  const char** copy_ = nullptr;
};

}  // namespace nestri::drawing
