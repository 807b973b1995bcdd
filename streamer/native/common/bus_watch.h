// SPDX-License-Identifier: Apache-2.0
// Handles a pipeline's bus messages on the posting thread, so no main loop is needed. The handler must not change the
// pipeline's state: that would deadlock.
#pragma once

#include "media_types.h"
#include "native/base/gst_ptr.h"

#include <functional>
#include <memory>
#include <string>

namespace nestri {

struct BusReport {
  enum class Kind { error, warning, endOfStream };
  Kind kind;
  /// Name of the element that speaks.
  std::string element;
  /// Its words, the debug text in brackets.
  std::string message;
};

class BusWatch {
 public:
  using Handler = std::function<void(const BusReport&)>;

  /// Hands on what the pipeline of a session's `part` says.
  static Handler forwardTo(EventSink events, std::string part);

  /// Listens to `pipeline` until destroyed. The handler is called from any thread, one call at a time.
  /// With `pool`, the pipeline takes its streaming threads from there.
  BusWatch(GstElement* pipeline, Handler handler, ObjectPtr<GstTaskPool> pool = nullptr);
  /// Returns when no call of the handler runs any more.
  ~BusWatch();
  BusWatch(const BusWatch&) = delete;
  BusWatch& operator=(const BusWatch&) = delete;

  /// The first error as `element: words`, empty while there was none.
  [[nodiscard]] std::string firstError() const;

 private:
  struct State;

  ObjectPtr<GstBus> bus_;
  /// Shared with the bus, which may still be calling when the watch goes away.
  std::shared_ptr<State> state_;
};

}  // namespace nestri
