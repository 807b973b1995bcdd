// SPDX-License-Identifier: Apache-2.0
#include "render_trial.h"

#include "gl_context.h"

#include <GLES3/gl3.h>

namespace nestri {

Result<std::string> tryRenderNode(const std::string& path) {
  const auto opened = GlContext::open(path);
  if (!opened)
    return std::unexpected(opened.error());
  const GlContext& gl = **opened;
  const char* renderer = gl.makeCurrent() ? gl.function<const char*(GLenum)>("glGetString")(GL_RENDERER) : nullptr;
  const std::string name = renderer != nullptr ? renderer : "";
  gl.release();
  if (name.empty())
    return fail("ERR_GPU", "the driver for " + path + " makes no OpenGL ES context");
  return name;
}

}  // namespace nestri
