// SPDX-License-Identifier: Apache-2.0
// Which part of the desktop is streamed, at what size, and whether with the pointer. All may change while a session
// runs. Thread-safe.
#pragma once

#include <cstdint>
#include <mutex>
#include <optional>

namespace nestri {

struct FrameSize {
  int32_t widthPx = 0;
  int32_t heightPx = 0;
  bool operator==(const FrameSize&) const = default;
};

/// A rectangle on a desktop of the size `desktop`.
struct Viewport {
  int32_t x = 0;
  int32_t y = 0;
  FrameSize size;
  FrameSize desktop;
  bool operator==(const Viewport&) const = default;

  /// Whether a frame of this size contains it. The desktop may have shrunk since it was set.
  [[nodiscard]] bool liesIn(FrameSize frame) const {
    return x >= 0 && y >= 0 && size.widthPx > 0 && size.heightPx > 0 && size.widthPx <= frame.widthPx - x &&
           size.heightPx <= frame.heightPx - y;
  }
};

class Framing {
 public:
  explicit Framing(FrameSize stream = {}) : stream_(stream) {}

  /// Without a viewport, the whole desktop is streamed.
  void set(FrameSize stream, std::optional<Viewport> viewport) {
    const std::scoped_lock lock(mutex_);
    stream_ = stream;
    viewport_ = viewport;
  }

  [[nodiscard]] FrameSize stream() const {
    const std::scoped_lock lock(mutex_);
    return stream_;
  }

  [[nodiscard]] std::optional<Viewport> viewport() const {
    const std::scoped_lock lock(mutex_);
    return viewport_;
  }

  /// Asks for the pointer as events, or in the frames again.
  void sendPointer(bool isOn) {
    const std::scoped_lock lock(mutex_);
    pointerRequest_ = isOn ? ++pointerRequests_ : 0;
  }

  /// 0 while the pointer belongs in the frames. Each request has its own number, because it begins with the image.
  [[nodiscard]] uint64_t pointerRequest() const {
    const std::scoped_lock lock(mutex_);
    return pointerRequest_;
  }

 private:
  mutable std::mutex mutex_;
  FrameSize stream_;
  std::optional<Viewport> viewport_;
  uint64_t pointerRequests_ = 0;
  uint64_t pointerRequest_ = 0;
};

}  // namespace nestri
