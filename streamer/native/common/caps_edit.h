// SPDX-License-Identifier: Apache-2.0
// Small pure edits of caps.
#pragma once

#include "framing.h"
#include "media_types.h"
#include "native/base/gst_ptr.h"

#include <string>

namespace nestri {

/// `caps` with the frame rate `framerateFps`/1: a source that polls faster must not mislead the rate control.
CapsPtr withFramerate(const GstCaps* caps, int framerateFps);

/// The caps that a capsfilter lets through.
CapsPtr filterCapsOf(GstElement* filter);

FrameSize sizeOf(const GstCaps* caps);

/// `caps` with another frame size.
CapsPtr withSize(const GstCaps* caps, FrameSize size);

/// What webrtcbin makes a section of its offer from. Null where `text` is not the caps of one format.
CapsPtr offeredCaps(const std::string& text, uint32_t ssrc, const std::string& mid);

/// Adds what a VideoSender puts on packets, and the feedback that it takes.
void offerExtensions(GstCaps* caps, const ExtensionIds& ids);

}  // namespace nestri
