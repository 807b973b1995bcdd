// SPDX-License-Identifier: Apache-2.0
// The interface of a session's video source. It runs independently of the encoder, so the game does not notice an
// encoder restart. Frames go into the slot; errors are reported as events of the part `producer`.
#pragma once

#include "common/counters.h"
#include "common/framing.h"
#include "common/media_types.h"
#include "common/screen_phase.h"
#include "common/timeline.h"
#include "frame_slot.h"
#include "native/base/error.h"

#include <memory>

namespace nestri {

class Producer {
 public:
  virtual ~Producer() = default;
  Producer() = default;
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;

  /// Returns when frames are being captured, or with the reason why not. Control thread only, as stop().
  virtual Result<void> start() = 0;
  /// Returns when no thread of the producer touches the slot any more. Idempotent.
  virtual void stop() = 0;
};

/// What a producer works with; all of it outlives the producer.
struct ProducerContext {
  const SessionOptions& options;
  const Timeline& timeline;
  FrameSlot& slot;
  ScreenPhase& phase;
  const Framing& framing;
  Counters& counters;
  const EventSink& events;
};

/// The producer for `options.source`.
std::unique_ptr<Producer> makeProducer(const ProducerContext& context);

}  // namespace nestri
