// SPDX-License-Identifier: Apache-2.0
// Converts a window's back buffer to a direct frame on the card. It needs an OpenGL context of its own to be current,
// in which it leaves its objects bound.
#pragma once

#include "direct_protocol.h"

namespace nestri::drawing {

class GlConverter {
 public:
  using GetProcAddress = void* (*)(const char*);

  /// Call it once for the context. False if the driver lacks OpenGL 3.0 or is the CPU's, which would gain nothing.
  bool open(GetProcAddress get);
  /// False if the driver reports an error, such as a lack of memory.
  bool convert(direct::Offer size, uint8_t* frame);
  /// Copies the last converted frame into the front buffer, where a swap would have put it.
  void copyToFront() const;

 private:
  void resize(direct::Offer size);
  [[nodiscard]] void* lookUp(const char* name) const { return get_(name); }

  GetProcAddress get_ = nullptr;
  direct::Offer size_{};
  unsigned program_ = 0;
  /// Each pair has the copy of the back buffer, and then the converted frame.
  unsigned textures_[2] = {};
  unsigned framebuffers_[2] = {};
};

}  // namespace nestri::drawing
