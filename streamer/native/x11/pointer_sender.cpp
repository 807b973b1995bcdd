// SPDX-License-Identifier: Apache-2.0
#include "pointer_sender.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace nestri {
namespace {

constexpr int64_t kSecondInNs = 1'000'000'000;
/// Larger images are not even searched for their visible part.
constexpr int kMaxSearchedPx = 256;

struct Box {
  int left;
  int top;
  int right;
  int bottom;
};

uint32_t pixelAt(const ScreenOverlay& overlay, int x, int y) {
  return overlay.pixels[(static_cast<ptrdiff_t>(y) * overlay.widthPx) + x];
}

/// The box around the visible pixels and the hot spot, edges included. Nothing if no pixel is visible.
std::optional<Box> visibleBox(const ScreenPointer& pointer) {
  Box box{.left = pointer.hotX, .top = pointer.hotY, .right = pointer.hotX, .bottom = pointer.hotY};
  bool isVisible = false;
  for (int y = 0; y < pointer.overlay.heightPx; ++y) {
    for (int x = 0; x < pointer.overlay.widthPx; ++x) {
      if (pixelAt(pointer.overlay, x, y) >> 24 == 0)
        continue;
      isVisible = true;
      box = {.left = std::min(box.left, x),
             .top = std::min(box.top, y),
             .right = std::max(box.right, x),
             .bottom = std::max(box.bottom, y)};
    }
  }
  return isVisible ? std::optional(box) : std::nullopt;
}

/// Nothing for a pointer that is hidden or too large.
std::optional<PointerEvent::Image> imageOf(const ScreenPointer& pointer) {
  const ScreenOverlay& overlay = pointer.overlay;
  const auto box = std::max(overlay.widthPx, overlay.heightPx) <= kMaxSearchedPx ? visibleBox(pointer) : std::nullopt;
  if (!box || std::max(box->right - box->left, box->bottom - box->top) >= PointerSender::kMaxImagePx)
    return std::nullopt;
  PointerEvent::Image image{.widthPx = box->right - box->left + 1,
                            .heightPx = box->bottom - box->top + 1,
                            .hotX = pointer.hotX - box->left,
                            .hotY = pointer.hotY - box->top,
                            .rgba = {}};
  for (int y = box->top; y <= box->bottom; ++y) {
    for (int x = box->left; x <= box->right; ++x) {
      // X allows a hot spot just outside the image.
      const uint32_t argb = x < overlay.widthPx && y < overlay.heightPx ? pixelAt(overlay, x, y) : 0;
      const uint32_t alpha = argb >> 24;
      for (const int shift : {16, 8, 0}) {
        const uint32_t colour = alpha == 0 ? 0 : (((argb >> shift & 0xFF) * 255) + (alpha / 2)) / alpha;
        image.rgba.push_back(static_cast<uint8_t>(std::min(colour, 255U)));
      }
      image.rgba.push_back(static_cast<uint8_t>(alpha));
    }
  }
  return image;
}

std::optional<PointerEvent::Position> positionOf(const ScreenPointer& pointer, const Viewport& area) {
  const int x = pointer.overlay.x + pointer.hotX - area.x;
  const int y = pointer.overlay.y + pointer.hotY - area.y;
  if (x < 0 || y < 0 || x >= area.size.widthPx || y >= area.size.heightPx)
    return std::nullopt;
  return PointerEvent::Position{.x = x, .y = y, .widthPx = area.size.widthPx, .heightPx = area.size.heightPx};
}

}  // namespace

void PointerSender::update(const ScreenPointer& pointer, const Viewport& area, int64_t nowNs) {
  if (const uint64_t request = framing_.pointerRequest(); std::exchange(request_, request) != request) {
    position_.reset();
    image_.reset();
    hasSent_ = false;
  }
  isBehind_ = request_ != 0 && nowNs < nextEventNs_;
  if (request_ == 0 || isBehind_)
    return;
  PointerEvent event{.position = positionOf(pointer, area), .image = imageOf(pointer)};
  if (!event.image)
    event.position.reset();
  const bool hasNewImage = event.position && event.image && event.image != image_;
  isBehind_ = hasNewImage && !spendOn(*event.image, nowNs);
  if (hasNewImage && !isBehind_)
    image_ = event.image;
  else
    event.image.reset();
  if (!image_)
    event.position.reset();
  if (hasSent_ && !event.image && event.position == position_)
    return;
  position_ = event.position;
  hasSent_ = true;
  nextEventNs_ = nowNs + kIntervalNs;
  events_(std::move(event));
}

bool PointerSender::spendOn(const PointerEvent::Image& image, int64_t nowNs) {
  const int64_t costNs = static_cast<int64_t>(image.rgba.size()) * kSecondInNs / kImageBytesPerSecond;
  const int64_t paidNs = std::max(imagesPaidNs_, nowNs) + costNs;
  if (paidNs - nowNs > kImageBurstSeconds * kSecondInNs)
    return false;
  imagesPaidNs_ = paidNs;
  return true;
}

}  // namespace nestri
