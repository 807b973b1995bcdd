// SPDX-License-Identifier: Apache-2.0
// Reads and redirects the functions that a game imports.
#pragma once

namespace nestri::drawing {

/// Whether the program or one of its libraries uses something that SDL's software renderer lacks.
bool needsOpenGlRenderer();

/// Makes each loaded object that is linked against OpenGL call `replacement` for the function `name`.
void redirectOpenGlImport(const char* name, void* replacement);

}  // namespace nestri::drawing
