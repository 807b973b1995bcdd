// SPDX-License-Identifier: Apache-2.0
// Plays the players' microphones (Opus packets) into the sink from which programs record. Guarded by InputHub's lock.
#pragma once

#include "native/base/control_thread.h"
#include "native/base/gst_ptr.h"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace nestri {

class Voices {
 public:
  /// `launch` is text for GStreamer from Opus to the sink; empty = nobody is heard.
  explicit Voices(std::string launch) : launch_(std::move(launch)) {}
  ~Voices() { clear(); }
  Voices(const Voices&) = delete;
  Voices& operator=(const Voices&) = delete;

  /// False = microphones are not allowed here, or too many speak.
  bool play(std::string_view viewer, std::span<const uint8_t> packet);
  void leave(std::string_view viewer);
  /// Returns when nobody is heard any more. For when the hub knows nothing of this object.
  void clear();

 private:
  struct Voice {
    ObjectPtr<GstElement> pipeline;
    ObjectPtr<GstElement> source;
  };
  void change(ObjectPtr<GstElement> pipeline, GstState state);

  const std::string launch_;
  std::map<std::string, Voice, std::less<>> voices_;
  /// Waits for the sound server: all players' input waits for the hub.
  std::optional<ControlThread> thread_;
};

}  // namespace nestri
