// SPDX-License-Identifier: Apache-2.0
// Renders text in any script on a dark background. The text is never parsed as markup.
#pragma once

#include "native/base/gst_ptr.h"

#include <SDL.h>

namespace nestri::view {

using SurfacePtr = CPtr<SDL_Surface, &SDL_FreeSurface>;

/// `notice`: in the middle, under a title; `note`: at the bottom; `table`: in the corner, two columns apart by a tab.
enum class PanelKind { notice, note, table };

/// For a window of that many pixels.
SurfacePtr drawPanel(PanelKind kind, const std::string& text, SDL_Point window);
SDL_Rect placeOf(PanelKind kind, const SDL_Surface& panel, SDL_Point window);

}  // namespace nestri::view
