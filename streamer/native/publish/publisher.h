// SPDX-License-Identifier: Apache-2.0
// The webrtcbin of an encoder pipeline: creates one offer once all input formats are known, applies the answer, and
// reports the connection state. Callbacks run on webrtcbin's thread and must return at once: waiting there for a
// webrtcbin promise would deadlock.
#pragma once

#include "common/interrupt.h"
#include "common/media_types.h"
#include "native/base/error.h"
#include "native/base/gst_ptr.h"

#include <functional>
#include <memory>
#include <string>

namespace nestri {

class Publisher {
 public:
  struct Options {
    std::string stunServer;
    EventSink events;
    /// The transport is up, or gone for good: called on webrtcbin's thread.
    std::function<void(bool connected)> onConnection;
  };

  /// Adds a webrtcbin to `pipeline`, which must outlive the publisher and must be at NULL when that goes.
  static Result<std::unique_ptr<Publisher>> create(GstElement* pipeline, Options options);
  ~Publisher();
  Publisher(const Publisher&) = delete;
  Publisher& operator=(const Publisher&) = delete;

  /// Requests the next send-only input. `msid` names its media stream: inputs that share one are held back to play in
  /// step, so audio and video get different ones.
  Result<ObjectPtr<GstPad>> addInput(const char* msid);

  /// Applies the relay's answer. Control thread only; waits at most ten seconds, or until `interrupt`.
  Result<void> setAnswer(const std::string& sdp, const std::shared_ptr<Interrupt>& interrupt);

  /// From now on nothing is reported: the pipeline is about to go to NULL.
  void retire();

  [[nodiscard]] GstElement* element() const { return webrtc_.get(); }

 private:
  struct State;
  Publisher(ObjectPtr<GstElement> webrtc, std::shared_ptr<State> state);

  ObjectPtr<GstElement> webrtc_;
  std::shared_ptr<State> state_;
};

}  // namespace nestri
