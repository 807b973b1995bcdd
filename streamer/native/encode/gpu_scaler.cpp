// SPDX-License-Identifier: Apache-2.0
#include "gpu_scaler.h"

#include "common/caps_edit.h"

#include <EGL/egl.h>
#include <EGL/eglext.h>
#include <GLES3/gl3.h>
#include <gst/video/video.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <utility>

/// Calls a function through `gl`, with the types of its declaration. The addon must load without libGLESv2.
#define NESTRI_GL(name) gl.function<decltype(name)>(#name)

namespace nestri {
namespace {

/// One triangle that covers the viewport.
constexpr const char* kVertexShader = R"(#version 300 es
void main() {
  gl_Position = vec4(gl_VertexID == 1 ? 3.0 : -1.0, gl_VertexID == 2 ? 3.0 : -1.0, 0.0, 1.0);
})";

/// `from` and `to` are rectangles in pixels. The clamp keeps the desktop around a window out of its edge. The bias
/// makes a position on the border between two pixels choose the same one on every GPU.
constexpr const char* kFragmentShader = R"(#version 300 es
precision highp float;
uniform highp sampler2D frame;
uniform vec4 from;
uniform vec4 to;
out vec4 colour;
void main() {
  const float bias = 0.002;
  vec2 at = clamp((gl_FragCoord.xy - to.xy) * from.zw / to.zw + bias, vec2(0.5), from.zw - 0.5);
  colour = vec4(texture(frame, (from.xy + at) / vec2(textureSize(frame, 0))).rgb, 1.0);
})";

std::unexpected<Error> driverError(const std::string& what, unsigned code) {
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), "0x%04x", code);
  return fail("ERR_GPU", "the GPU driver " + what + " (error " + text.data() + ")");
}

/// The context keeps the program in use.
Result<void> useScalingProgram(const GlContext& gl) {
  const GLuint program = NESTRI_GL(glCreateProgram)();
  for (const auto& [type, text] : {std::pair{GL_VERTEX_SHADER, kVertexShader}, {GL_FRAGMENT_SHADER, kFragmentShader}}) {
    const GLuint shader = NESTRI_GL(glCreateShader)(type);
    NESTRI_GL(glShaderSource)(shader, 1, &text, nullptr);
    NESTRI_GL(glCompileShader)(shader);
    NESTRI_GL(glAttachShader)(program, shader);
  }
  NESTRI_GL(glLinkProgram)(program);
  GLint isLinked = GL_FALSE;
  NESTRI_GL(glGetProgramiv)(program, GL_LINK_STATUS, &isLinked);
  if (isLinked == GL_FALSE)
    return fail("ERR_GPU", "the GPU driver cannot compile shaders of OpenGL ES 3.0");
  NESTRI_GL(glUseProgram)(program);
  return {};
}

/// A DMA-BUF as an EGLImage, with a texture that reads it and a framebuffer that draws into it.
class ImportedFrame {
 public:
  ImportedFrame(const GlContext& gl, const GpuFrame& frame) : gl_(gl) {
    const auto attributes = std::to_array<std::array<EGLAttrib, 2>>({
        {EGL_WIDTH, frame.widthPx},
        {EGL_HEIGHT, frame.heightPx},
        {EGL_LINUX_DRM_FOURCC_EXT, frame.fourcc},
        {EGL_DMA_BUF_PLANE0_FD_EXT, frame.file()},
        {EGL_DMA_BUF_PLANE0_OFFSET_EXT, frame.offsetBytes},
        {EGL_DMA_BUF_PLANE0_PITCH_EXT, frame.strideBytes},
        {EGL_DMA_BUF_PLANE0_MODIFIER_LO_EXT, static_cast<uint32_t>(frame.modifier)},
        {EGL_DMA_BUF_PLANE0_MODIFIER_HI_EXT, static_cast<uint32_t>(frame.modifier >> 32)},
        {EGL_NONE, EGL_NONE},
    });
    image_ = NESTRI_GL(eglCreateImage)(gl.display(), nullptr, EGL_LINUX_DMA_BUF_EXT, nullptr, attributes[0].data());
  }

  ~ImportedFrame() {
    const GlContext& gl = gl_;
    NESTRI_GL(glDeleteFramebuffers)(1, &framebuffer_);
    NESTRI_GL(glDeleteRenderbuffers)(1, &renderbuffer_);
    NESTRI_GL(glDeleteTextures)(1, &texture_);
    if (image_ != nullptr)
      NESTRI_GL(eglDestroyImage)(gl.display(), image_);
  }
  ImportedFrame(const ImportedFrame&) = delete;
  ImportedFrame& operator=(const ImportedFrame&) = delete;

  [[nodiscard]] bool isImported() const { return image_ != nullptr; }

  void bindAsSource(GLint filter) {
    const GlContext& gl = gl_;
    NESTRI_GL(glGenTextures)(1, &texture_);
    NESTRI_GL(glBindTexture)(GL_TEXTURE_2D, texture_);
    gl.function<void(GLenum, EGLImage)>("glEGLImageTargetTexture2DOES")(GL_TEXTURE_2D, image_);
    for (const GLenum name : {GL_TEXTURE_MIN_FILTER, GL_TEXTURE_MAG_FILTER})
      NESTRI_GL(glTexParameteri)(GL_TEXTURE_2D, name, filter);
  }

  void bindAsTarget() {
    const GlContext& gl = gl_;
    NESTRI_GL(glGenRenderbuffers)(1, &renderbuffer_);
    NESTRI_GL(glBindRenderbuffer)(GL_RENDERBUFFER, renderbuffer_);
    gl.function<void(GLenum, EGLImage)>("glEGLImageTargetRenderbufferStorageOES")(GL_RENDERBUFFER, image_);
    NESTRI_GL(glGenFramebuffers)(1, &framebuffer_);
    NESTRI_GL(glBindFramebuffer)(GL_FRAMEBUFFER, framebuffer_);
    NESTRI_GL(glFramebufferRenderbuffer)(GL_FRAMEBUFFER, GL_COLOR_ATTACHMENT0, GL_RENDERBUFFER, renderbuffer_);
  }

 private:
  const GlContext& gl_;
  EGLImage image_ = nullptr;
  GLuint texture_ = 0;
  GLuint renderbuffer_ = 0;
  GLuint framebuffer_ = 0;
};

void setRectangle(const GlContext& gl, const char* name, int32_t x, int32_t y, FrameSize size) {
  GLint program = 0;
  NESTRI_GL(glGetIntegerv)(GL_CURRENT_PROGRAM, &program);
  const std::array values{static_cast<float>(x), static_cast<float>(y), static_cast<float>(size.widthPx),
                          static_cast<float>(size.heightPx)};
  NESTRI_GL(glUniform4fv)(NESTRI_GL(glGetUniformLocation)(program, name), 1, values.data());
}

Result<void> drawScaled(const GlContext& gl, const GpuFrame& source, const Viewport& from, const GpuFrame& target,
                        const Placement& to) {
  ImportedFrame input(gl, source);
  if (!input.isImported())
    return driverError("cannot import a captured frame into OpenGL ES", NESTRI_GL(eglGetError)());
  ImportedFrame output(gl, target);
  if (!output.isImported())
    return driverError("cannot import a frame of the stream into OpenGL ES", NESTRI_GL(eglGetError)());
  input.bindAsSource(to.isSharp ? GL_NEAREST : GL_LINEAR);
  output.bindAsTarget();

  NESTRI_GL(glClearColor)(0, 0, 0, 1);
  NESTRI_GL(glClear)(GL_COLOR_BUFFER_BIT);
  NESTRI_GL(glViewport)(to.x, to.y, to.size.widthPx, to.size.heightPx);
  setRectangle(gl, "from", from.x, from.y, from.size);
  setRectangle(gl, "to", to.x, to.y, to.size);
  NESTRI_GL(glDrawArrays)(GL_TRIANGLES, 0, 3);
  // NVIDIA's driver attaches no fence to a DMA-BUF, so neither encoder nor compositor would wait for this drawing.
  NESTRI_GL(glFinish)();
  if (const GLenum error = NESTRI_GL(glGetError)(); error != GL_NO_ERROR)
    return driverError("cannot scale a frame with OpenGL ES", error);
  return {};
}

}  // namespace

Result<BufferPtr> GpuScaler::fit(BufferPtr frame, const GstCaps* caps, const Placement& place) {
  const GpuFrame source = GpuFrame::of(frame.get(), caps);
  const GstVideoCropMeta* crop = gst_buffer_get_video_crop_meta(frame.get());
  Viewport from{.size = sizeOf(caps)};
  if (crop != nullptr) {
    from.x = static_cast<int32_t>(crop->x);
    from.y = static_cast<int32_t>(crop->y);
  }
  if (crop != nullptr || from.size != place.stream || place.size != place.stream) {
    auto drawn = redraw(source, from, place);
    if (!drawn)
      return drawn;
    GST_BUFFER_PTS(drawn->get()) = GST_BUFFER_PTS(frame.get());
    frame = std::move(*drawn);
  } else {
    targets_.clear();
  }
  lastResult_.reset(gst_buffer_get_memory(frame.get(), 0));
  return frame;
}

Result<void> GpuScaler::open() {
  auto allocator = GpuAllocator::open(renderNode_);
  if (!allocator)
    return std::unexpected(allocator.error());
  auto gl = GlContext::open(renderNode_);
  if (!gl)
    return std::unexpected(gl.error());
  allocator_ = std::move(*allocator);
  gl_ = std::move(*gl);
  return {};
}

/// In the source's format and modifier, which the encoder is known to take.
Result<const GpuFrame*> GpuScaler::freeTarget(const GpuFrame& source, FrameSize size) {
  std::erase_if(targets_, [&](const GpuFrame& target) {
    return target.size() != size || target.fourcc != source.fourcc || target.modifier != source.modifier;
  });
  if (const auto found = std::ranges::find_if(targets_, &GpuFrame::isFree); found != targets_.end())
    return &*found;
  auto made = allocator_->make(source.fourcc, size.widthPx, size.heightPx, source.modifier);
  if (!made)
    return std::unexpected(made.error());
  return &targets_.emplace_back(std::move(*made));
}

Result<BufferPtr> GpuScaler::redraw(const GpuFrame& source, const Viewport& from, const Placement& place) {
  if (auto opened = gl_ ? Result<void>() : open(); !opened)
    return std::unexpected(opened.error());
  const auto target = freeTarget(source, place.stream);
  if (!target)
    return std::unexpected(target.error());
  // Only for this frame: another thread destroys the context.
  if (!gl_->makeCurrent())
    return fail("ERR_GPU", "the GPU driver has lost its OpenGL ES context");
  Result<void> drawn = hasProgram_ ? Result<void>() : useScalingProgram(*gl_);
  hasProgram_ = drawn.has_value();
  if (drawn)
    drawn = drawScaled(*gl_, source, from, **target, place);
  gl_->release();
  if (!drawn)
    return std::unexpected(drawn.error());
  return (*target)->wrap();
}

}  // namespace nestri

#undef NESTRI_GL
