// SPDX-License-Identifier: Apache-2.0
// Paints pixels onto an X server's screen, over all windows.
#pragma once

#include "common/framing.h"
#include "x11_damage.h"

#include <xcb/xcb.h>

#include <cstdint>
#include <span>

namespace nestri {

/// Paints BGRx pixels of the area's size, except where `damage` has recorded a drawing. That ends its record.
void paintUndrawn(xcb_connection_t* connection, xcb_window_t root, X11Damage& damage, const Viewport& area,
                  std::span<const uint32_t> pixels);

}  // namespace nestri
