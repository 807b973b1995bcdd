// SPDX-License-Identifier: Apache-2.0
#include "letterbox.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace nestri {
namespace {

constexpr double kEnd = 65535;

/// `share` of the axis shows the desktop, in its middle.
uint16_t withoutBorders(uint16_t position, double share) {
  const double place = (position / kEnd - (1 - share) / 2) / share;
  return static_cast<uint16_t>(std::lround(std::clamp(place, 0.0, 1.0) * kEnd));
}

/// From a position on `lengthPx` pixels that begin at `startPx` to one on all `desktopPx`.
uint16_t onWholeAxis(uint16_t position, int startPx, int lengthPx, int desktopPx) {
  const double pixel = startPx + position / kEnd * (lengthPx - 1);
  return static_cast<uint16_t>(std::lround(std::clamp(pixel / std::max(1, desktopPx - 1), 0.0, 1.0) * kEnd));
}

class LetterboxInjector final : public InputInjector {
 public:
  LetterboxInjector(std::unique_ptr<InputInjector> desktop, std::shared_ptr<const Letterbox> letterbox)
      : desktop_(std::move(desktop)), letterbox_(std::move(letterbox)) {}

  void key(uint16_t evdevCode, bool pressed) override { desktop_->key(evdevCode, pressed); }
  void button(uint16_t evdevCode, bool pressed) override { desktop_->button(evdevCode, pressed); }
  void wheel(int x, int y) override { desktop_->wheel(x, y); }
  void relative(int dx, int dy) override { desktop_->relative(dx, dy); }
  void absolute(uint16_t x, uint16_t y) override {
    const Letterbox::Place place = letterbox_->onDesktop({x, y});
    desktop_->absolute(place.x, place.y);
  }
  void locks(bool caps, bool num) override { desktop_->locks(caps, num); }
  void layout(const std::string& name) override { desktop_->layout(name); }
  void text(std::string_view utf8) override { desktop_->text(utf8); }
  void flush() override { desktop_->flush(); }

 private:
  const std::unique_ptr<InputInjector> desktop_;
  const std::shared_ptr<const Letterbox> letterbox_;
};

}  // namespace

Letterbox::Place Letterbox::onDesktop(Place inFrame) const {
  const Place place = inCapture(inFrame);
  const auto viewport = framing_->viewport();
  if (!viewport)
    return place;
  return {onWholeAxis(place.x, viewport->x, viewport->size.widthPx, viewport->desktop.widthPx),
          onWholeAxis(place.y, viewport->y, viewport->size.heightPx, viewport->desktop.heightPx)};
}

Letterbox::Place Letterbox::inCapture(Place inFrame) const {
  const FrameSize desktop = desktop_.load();
  const FrameSize frame = frame_.load();
  // How wide each would be if both were as high as the product of their heights.
  const int64_t desktopWidth = int64_t{desktop.widthPx} * frame.heightPx;
  const int64_t frameWidth = int64_t{frame.widthPx} * desktop.heightPx;
  if (desktopWidth == frameWidth || desktopWidth == 0 || frameWidth == 0)
    return inFrame;
  const double ratio = static_cast<double>(desktopWidth) / static_cast<double>(frameWidth);
  return ratio < 1 ? Place{withoutBorders(inFrame.x, ratio), inFrame.y}
                   : Place{inFrame.x, withoutBorders(inFrame.y, 1 / ratio)};
}

std::unique_ptr<InputInjector> inLetterbox(std::unique_ptr<InputInjector> desktop,
                                           std::shared_ptr<const Letterbox> letterbox) {
  return std::make_unique<LetterboxInjector>(std::move(desktop), std::move(letterbox));
}

}  // namespace nestri
