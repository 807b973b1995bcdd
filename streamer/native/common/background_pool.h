// SPDX-License-Identifier: Apache-2.0
// Streaming threads with a lower priority. GStreamer's own pool reuses its threads for other pipelines, and an
// unprivileged thread cannot get its priority back. So these end with their task.
#pragma once

#include "native/base/gst_ptr.h"

namespace nestri {

/// A pool that runs each task on a new thread with a higher nice value. Threads that a task starts inherit it.
ObjectPtr<GstTaskPool> makeBackgroundPool();

}  // namespace nestri
