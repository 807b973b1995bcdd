// SPDX-License-Identifier: Apache-2.0
#include "gl_converter.h"

#include "to_i420.h"

#include <GLES3/gl3.h>
#include <string.h>

/// Calls a function with the types of its declaration in OpenGL ES, which are those of OpenGL.
#define GL(name) reinterpret_cast<decltype(&(name))>(lookUp(#name))

namespace nestri::drawing {
namespace {

constexpr char version[] = "#version 130\n";
/// One triangle that covers the viewport.
constexpr char vertexShader[] = R"(
void main() {
  gl_Position = vec4(gl_VertexID == 1 ? 3.0 : -1.0, gl_VertexID == 2 ? 3.0 : -1.0, 0.0, 1.0);
})";
constexpr char fragmentHead[] = R"(
uniform sampler2D frame;
uniform ivec2 size;
ivec3 pixelAt(ivec2 at) {
  return ivec3(texelFetch(frame, ivec2(at.x, size.y - 1 - at.y), 0).rgb * 255.0 + 0.5);
}
)";
constexpr char fragmentMain[] = R"(
out vec4 word;
void main() {
  word = vec4(bytesAt(ivec2(gl_FragCoord.xy))) / 255.0;
})";

struct Extent {
  GLsizei width;
  GLsizei height;
};

Extent pixelsOf(direct::Offer size) {
  return {static_cast<GLsizei>(size.widthPx), static_cast<GLsizei>(size.heightPx)};
}

/// A pixel of the converted frame holds four of its bytes.
Extent wordsOf(direct::Offer size) {
  return {static_cast<GLsizei>(size.strideBytes() / 4), static_cast<GLsizei>(size.rows())};
}

}  // namespace

bool GlConverter::open(GetProcAddress get) {
  *this = {};
  get_ = get;
  const auto* const renderer = reinterpret_cast<const char*>(GL(glGetString)(GL_RENDERER));
  GLint major = 0;
  GL(glGetIntegerv)(GL_MAJOR_VERSION, &major);
  if (major < 3 || renderer == nullptr || strstr(renderer, "llvmpipe") != nullptr)
    return false;
  program_ = GL(glCreateProgram)();
  const auto attach = [this](GLenum type, auto... parts) {
    const char* const texts[] = {version, parts...};
    const GLuint shader = GL(glCreateShader)(type);
    GL(glShaderSource)(shader, 1 + sizeof...(parts), texts, nullptr);
    GL(glCompileShader)(shader);
    GL(glAttachShader)(program_, shader);
  };
  attach(GL_VERTEX_SHADER, vertexShader);
  attach(GL_FRAGMENT_SHADER, fragmentHead, toI420Glsl, fragmentMain);
  GL(glLinkProgram)(program_);
  GL(glUseProgram)(program_);
  GL(glDisable)(GL_DITHER);
  GL(glGenTextures)(2, textures_);
  GL(glGenFramebuffers)(2, framebuffers_);
  return GL(glGetError)() == GL_NO_ERROR;
}

void GlConverter::resize(direct::Offer size) {
  size_ = size;
  const Extent extents[] = {pixelsOf(size), wordsOf(size)};
  // The copy comes last, so that its texture stays bound.
  for (int index = 1; index >= 0; --index) {
    const auto [width, height] = extents[index];
    GL(glBindTexture)(GL_TEXTURE_2D, textures_[index]);
    GL(glTexImage2D)(GL_TEXTURE_2D, 0, GL_RGBA8, width, height, 0, GL_RGBA, GL_UNSIGNED_BYTE, nullptr);
    GL(glTexParameteri)(GL_TEXTURE_2D, GL_TEXTURE_MIN_FILTER, GL_NEAREST);
    GL(glBindFramebuffer)(GL_FRAMEBUFFER, framebuffers_[index]);
    GL(glFramebufferTexture2D)(GL_FRAMEBUFFER, GL_COLOR_ATTACHMENT0, GL_TEXTURE_2D, textures_[index], 0);
  }
  GL(glUniform2i)(GL(glGetUniformLocation)(program_, "size"), extents[0].width, extents[0].height);
  GL(glViewport)(0, 0, extents[1].width, extents[1].height);
}

bool GlConverter::convert(direct::Offer size, uint8_t* frame) {
  if (size != size_)
    resize(size);
  const auto [width, height] = pixelsOf(size);
  const auto [words, rows] = wordsOf(size);
  // Unlike a blit, this resolves a multisampled window of any format.
  GL(glBindFramebuffer)(GL_FRAMEBUFFER, 0);
  GL(glCopyTexSubImage2D)(GL_TEXTURE_2D, 0, 0, 0, 0, 0, width, height);
  GL(glBindFramebuffer)(GL_FRAMEBUFFER, framebuffers_[1]);
  GL(glDrawArrays)(GL_TRIANGLES, 0, 3);
  GL(glReadPixels)(0, 0, words, rows, GL_RGBA, GL_UNSIGNED_BYTE, frame);
  if (GL(glGetError)() == GL_NO_ERROR)
    return true;
  size_ = {};
  return false;
}

void GlConverter::copyToFront() const {
  const auto [width, height] = pixelsOf(size_);
  const GLenum front = 0x0400;
  GL(glBindFramebuffer)(GL_READ_FRAMEBUFFER, framebuffers_[0]);
  GL(glBindFramebuffer)(GL_DRAW_FRAMEBUFFER, 0);
  GL(glDrawBuffers)(1, &front);
  GL(glBlitFramebuffer)(0, 0, width, height, 0, 0, width, height, GL_COLOR_BUFFER_BIT, GL_NEAREST);
  GL(glFinish)();
}

}  // namespace nestri::drawing
