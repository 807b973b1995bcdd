// SPDX-License-Identifier: Apache-2.0
// The clock shared by all pipelines of a session: monotonic time since the session was opened. All pipelines have the
// same base time, so a frame's timestamp is its capture time from the source to the RTP header. Immutable; usable from
// any thread.
#pragma once

#include "native/base/gst_ptr.h"

#include <cstdint>

namespace nestri {

class Timeline {
 public:
  Timeline();

  /// Nanoseconds since the session was opened.
  [[nodiscard]] int64_t now() const;

  /// Makes `pipeline` run on this timeline.
  void apply(GstElement* pipeline) const;

  /// A moment of this timeline as a 64-bit NTP timestamp (RFC 5905: seconds since 1900 in the upper half).
  [[nodiscard]] uint64_t ntpAt(int64_t runningTime) const;

 private:
  ObjectPtr<GstClock> clock_;
  GstClockTime base_;
};

/// Nanoseconds since 1970 as a 64-bit NTP timestamp.
uint64_t ntpFromUnix(int64_t unixNanoseconds);

}  // namespace nestri
