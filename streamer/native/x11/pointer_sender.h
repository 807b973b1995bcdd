// SPDX-License-Identifier: Apache-2.0
// Sends the pointer as events while pages are to draw it (ADR 75). The game chooses the pointer's image and can move
// it, so the size of images and the rate of events are limited here. For one thread.
#pragma once

#include "capture/screen_pixels.h"
#include "common/framing.h"
#include "common/media_types.h"

#include <cstdint>
#include <optional>

namespace nestri {

/// A desktop's pointer. One without pixels is hidden.
struct ScreenPointer {
  ScreenOverlay overlay{};
  /// The pixel of the overlay that points.
  int hotX = 0;
  int hotY = 0;
};

class PointerSender {
 public:
  /// Longest side of an image without its transparent margin (MAX_POINTER_PX of the protocol).
  static constexpr int kMaxImagePx = 96;
  /// 40 events a second. The relay ends a runner that sends far more.
  static constexpr int64_t kIntervalNs = 25'000'000;
  /// An animated pointer must not crowd out the video on a slow connection. Beyond this, images are skipped.
  static constexpr int64_t kImageBytesPerSecond = 32'768;
  static constexpr int64_t kImageBurstSeconds = 3;

  /// Both must outlive it.
  PointerSender(const Framing& framing, const EventSink& events) : framing_(framing), events_(events) {}

  /// Takes the pointer of a frame that shows `area`. `nowNs` is monotonic.
  void update(const ScreenPointer& pointer, const Viewport& area, int64_t nowNs);
  /// Whether the frame of the last update must be without the pointer. False while the pointer is hidden, too large or
  /// outside the area: pages then draw nothing.
  [[nodiscard]] bool arePagesDrawing() const { return position_.has_value(); }
  /// Whether another update is needed although the pointer has not changed.
  [[nodiscard]] bool isBehind() const { return isBehind_ || request_ != framing_.pointerRequest(); }

 private:
  [[nodiscard]] bool spendOn(const PointerEvent::Image& image, int64_t nowNs);

  const Framing& framing_;
  const EventSink& events_;
  uint64_t request_ = 0;
  /// What the pages have, and whether this request has had its first event.
  std::optional<PointerEvent::Position> position_;
  std::optional<PointerEvent::Image> image_;
  bool hasSent_ = false;
  bool isBehind_ = false;
  int64_t nextEventNs_ = 0;
  /// When the images sent so far are paid for.
  int64_t imagesPaidNs_ = 0;
};

}  // namespace nestri
