// SPDX-License-Identifier: Apache-2.0
// The `x11` source: captures an X server's screen, including the pointer, whenever a whole frame is drawn. While
// one game fills it, that game's direct frames may take the screen's place.
#pragma once

#include "capture/frame_feed.h"
#include "capture/pace.h"
#include "capture/producer.h"
#include "x11_direct.h"
#include "x11_screen.h"

#include <atomic>
#include <memory>
#include <optional>
#include <thread>

namespace nestri {

class X11Source final : public Producer {
 public:
  explicit X11Source(const ProducerContext& context);
  ~X11Source() override;

  Result<void> start() override;
  void stop() override;

 private:
  void listenForDirectFrames();
  void updateDirectFrames();
  void handleDamage();
  bool take(bool mustBeWhole);
  void run();

  const ProducerContext context_;
  PointerSender pointerSender_{context_.framing, context_.events};
  std::unique_ptr<X11Screen> screen_;
  std::unique_ptr<X11Direct> direct_;
  FrameFeed feed_;
  Pace pace_;
  /// Frames that were drawn since the last picture, before the next one was due.
  int earlyDrawings_ = 0;
  /// When the wait for the rest of a frame ends.
  std::optional<int64_t> wholeByNs_;
  std::thread thread_;
  std::atomic<bool> stopping_{false};
};

}  // namespace nestri
