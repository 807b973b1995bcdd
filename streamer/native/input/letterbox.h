// SPDX-License-Identifier: Apache-2.0
// Maps pointer positions from the video frame to the desktop, or to its viewport, which is letterboxed if its
// aspect ratio differs. Thread-safe.
#pragma once

#include "common/framing.h"
#include "input_injector.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

namespace nestri {

class Letterbox {
 public:
  /// In 0..65535 over width and height.
  struct Place {
    uint16_t x;
    uint16_t y;
    bool operator==(const Place&) const = default;
  };

  explicit Letterbox(std::shared_ptr<const Framing> framing = std::make_shared<Framing>())
      : framing_(std::move(framing)) {}

  /// Size of the captured part of the desktop from now on. Until both sizes are known there are no borders.
  void setDesktop(int widthPx, int heightPx) { desktop_.store({widthPx, heightPx}); }
  /// Size of the pictures from now on.
  void setFrame(int widthPx, int heightPx) { frame_.store({widthPx, heightPx}); }

  /// The place on the desktop that is shown at a place of the picture; at a border it is the edge beside it.
  [[nodiscard]] Place onDesktop(Place inFrame) const;

 private:
  [[nodiscard]] Place inCapture(Place inFrame) const;

  const std::shared_ptr<const Framing> framing_;
  std::atomic<FrameSize> desktop_{};
  std::atomic<FrameSize> frame_{};
};

/// `desktop` for players who point into the picture.
std::unique_ptr<InputInjector> inLetterbox(std::unique_ptr<InputInjector> desktop,
                                           std::shared_ptr<const Letterbox> letterbox);

}  // namespace nestri
