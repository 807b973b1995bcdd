// SPDX-License-Identifier: Apache-2.0
// Tells from the functions that a game imports whether it needs OpenGL behind SDL's renderer.
#pragma once

namespace nestri::drawing {

/// Whether the program or one of its libraries uses something that SDL's software renderer lacks.
bool needsOpenGlRenderer();

}  // namespace nestri::drawing
