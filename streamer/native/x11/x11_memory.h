// SPDX-License-Identifier: Apache-2.0
// Shared memory from which an X server's pixels can be read: an MIT-SHM segment that the server copies into, or Xvfb's
// own framebuffer file (`-fbdir`).
#pragma once

#include <xcb/xcb.h>

#include <cstddef>
#include <cstdint>
#include <memory>

namespace nestri {

/// Memory of ours in System V's way, which a server can write into by itself.
class X11Copy {
 public:
  /// Null where there is no memory.
  static std::unique_ptr<X11Copy> make(size_t bytes);
  ~X11Copy();
  X11Copy(const X11Copy&) = delete;
  X11Copy& operator=(const X11Copy&) = delete;

  /// Its number, until it is forgotten.
  [[nodiscard]] int id() const { return id_; }
  /// Leaves the memory to those that use it already: it goes with the last of them.
  void forget();
  [[nodiscard]] uint8_t* pixels() const { return pixels_; }
  [[nodiscard]] size_t bytes() const { return bytes_; }

  /// The X server's name for it; 0 = it was not told of it.
  uint32_t segment = 0;

 private:
  X11Copy(int id, uint8_t* pixels, size_t bytes) : id_(id), pixels_(pixels), bytes_(bytes) {}

  int id_;
  uint8_t* pixels_;
  size_t bytes_;
};

/// The screen's own memory.
class X11Framebuffer {
 public:
  /// That of screen `number`; null where the server shows none.
  static std::unique_ptr<X11Framebuffer> find(xcb_connection_t* connection, int number);
  ~X11Framebuffer();
  X11Framebuffer(const X11Framebuffer&) = delete;
  X11Framebuffer& operator=(const X11Framebuffer&) = delete;

  [[nodiscard]] const uint8_t* pixels() const { return file_ + offsetBytes_; }
  [[nodiscard]] int strideBytes() const { return strideBytes_; }
  /// Whether a screen of that size lies in it.
  [[nodiscard]] bool holds(int widthPx, int heightPx, int bitsPerPixel) const;

 private:
  X11Framebuffer(const uint8_t* file, size_t bytes);

  const uint8_t* file_;
  size_t bytes_;
  size_t offsetBytes_;
  int strideBytes_;
  int bitsPerPixel_;
};

}  // namespace nestri
