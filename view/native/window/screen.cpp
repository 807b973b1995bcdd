// SPDX-License-Identifier: Apache-2.0
#include "screen.h"

#include <algorithm>

namespace nestri::view {
namespace {

std::string openGlName() {
  constexpr unsigned glRenderer = 0x1F01;
  const auto getString = SDL_GL_GetCurrentContext()
                             ? reinterpret_cast<const char* (*)(unsigned)>(SDL_GL_GetProcAddress("glGetString"))
                             : nullptr;
  const char* name = getString != nullptr ? getString(glRenderer) : nullptr;
  return name != nullptr ? name : "";
}

Uint32 pixelFormatOf(const GstVideoInfo& format) {
  return GST_VIDEO_INFO_FORMAT(&format) == GST_VIDEO_FORMAT_NV12 ? SDL_PIXELFORMAT_NV12 : SDL_PIXELFORMAT_IYUV;
}

}  // namespace

Result<std::string> Screen::open(const ScreenOptions& options) {
  const auto create = [&] {
    window_.reset();
    window_.reset(SDL_CreateWindow("Nestri", SDL_WINDOWPOS_CENTERED, SDL_WINDOWPOS_CENTERED, options.widthPx,
                                   options.heightPx,
                                   SDL_WINDOW_HIDDEN | SDL_WINDOW_RESIZABLE | SDL_WINDOW_ALLOW_HIGHDPI));
    return window_ != nullptr;
  };
  if (!create())
    return fail("ERR_WINDOW", SDL_GetError());
  const std::string system = SDL_GetCurrentVideoDriver();
  renderer_.reset(
      SDL_CreateRenderer(window(), -1, SDL_RENDERER_ACCELERATED | (options.vsync ? SDL_RENDERER_PRESENTVSYNC : 0)));
  const std::string name = renderer_ ? openGlName() : "";
  const bool isGpu = renderer_ && !name.starts_with("llvmpipe") && !name.starts_with("softpipe");
  if (renderer_ && (isGpu || system != "x11"))
    return system + ", OpenGL on " + name;
  renderer_.reset();
  SDL_SetHint(SDL_HINT_FRAMEBUFFER_ACCELERATION, "0");
  if (!create() || SDL_GetWindowSurface(window()) == nullptr)
    return fail("ERR_WINDOW", system + " has neither OpenGL nor shared memory: " + SDL_GetError());
  return system + ", the CPU";
}

void Screen::setSurface(Surface surface) {
  SDL_SetWindowTitle(window(), surface.title.c_str());
  if (surface.isFullscreen != surface_.isFullscreen)
    SDL_SetWindowFullscreen(window(), surface.isFullscreen ? SDL_WINDOW_FULLSCREEN_DESKTOP : 0);
  // Once: a window that was put away stays away.
  if (surface_.title.empty())
    SDL_ShowWindow(window());
  for (size_t i = 0; i < panels_.size(); ++i) {
    if (surface.panels[i] != surface_.panels[i])
      panels_[i] = {};
  }
  surface_ = std::move(surface);
}

bool Screen::setFrame(SamplePtr frame) {
  GstCaps* caps = gst_sample_get_caps(frame.get());
  const bool isNew = !frame_ || !gst_caps_is_equal(caps, gst_sample_get_caps(frame_.get()));
  frame_ = std::move(frame);
  if (!isNew)
    return false;
  gst_video_info_from_caps(&format_, caps);
  SDL_SetYUVConversionMode(coloursOf(format_));
  texture_.reset();
  return true;
}

void Screen::resize(SDL_Point size) {
  if (size.x == size_.x && size.y == size_.y)
    return;
  size_ = size;
  panels_ = {};
}

VideoLayout Screen::layout() const {
  const SDL_Point desktop = surface_.layout.desktop;
  return desktop.x == format_.width && desktop.y == format_.height ? surface_.layout : VideoLayout{};
}

SDL_Point Screen::shape() const {
  const SDL_Point stretched = layout().shape;
  return stretched.x > 0 && stretched.y > 0 ? stretched : SDL_Point{format_.width, format_.height};
}

SamplePtr Screen::shapedFrame() const {
  if (!frame_)
    return nullptr;
  const CapsPtr caps(gst_caps_copy(gst_sample_get_caps(frame_.get())));
  gst_caps_set_simple(caps.get(), "pixel-aspect-ratio", GST_TYPE_FRACTION, shape().x * format_.height,
                      shape().y * format_.width, nullptr);
  return SamplePtr(gst_sample_new(gst_sample_get_buffer(frame_.get()), caps.get(), nullptr, nullptr));
}

SDL_Rect Screen::frameRect() const {
  if (!frame_)
    return {};
  // Colours come for two pixels by two.
  const int width = std::min(size_.x, size_.y * shape().x / shape().y) & ~1;
  const int height = std::min(size_.y, size_.x * shape().y / shape().x) & ~1;
  return {(size_.x - width) / 2, (size_.y - height) / 2, width, height};
}

std::pair<double, double> Screen::inFrame(double x, double y) const {
  const SDL_Rect rect = frameRect();
  if (SDL_RectEmpty(&rect))
    return {x, y};
  return {(x * size_.x - rect.x) / rect.w, (y * size_.y - rect.y) / rect.h};
}

bool Screen::draw() {
  SDL_Surface* target = renderer_ ? nullptr : SDL_GetWindowSurface(window());
  SDL_Point size{};
  if (target != nullptr)
    size = {target->w, target->h};
  else if (SDL_GetRendererOutputSize(renderer_.get(), &size.x, &size.y) != 0)
    return false;
  resize(size);
  const SDL_Rect rect = frameRect();
  if (renderer_)
    SDL_RenderClear(renderer_.get());
  else if (rect.w < size.x || rect.h < size.y)
    SDL_FillRect(target, nullptr, 0);
  bool isDrawn = SDL_RectEmpty(&rect);
  GstVideoFrame frame;
  if (!isDrawn && gst_video_frame_map(&frame, &format_, gst_sample_get_buffer(frame_.get()), GST_MAP_READ)) {
    isDrawn = renderer_ ? drawByGpu(frame) : writer_.write(frame, *target, rect, layout().isPixelArt);
    gst_video_frame_unmap(&frame);
  }
  drawPanels(target);
  if (!renderer_)
    return SDL_UpdateWindowSurface(window()) == 0 && isDrawn;
  SDL_RenderPresent(renderer_.get());
  return isDrawn;
}

bool Screen::drawByGpu(const GstVideoFrame& frame) {
  const Uint32 format = pixelFormatOf(format_);
  if (!texture_)
    texture_.reset(
        SDL_CreateTexture(renderer_.get(), format, SDL_TEXTUREACCESS_STREAMING, format_.width, format_.height));
  SDL_SetTextureScaleMode(texture_.get(), layout().isPixelArt ? SDL_ScaleModeNearest : SDL_ScaleModeLinear);
  const auto plane = [&](int i) { return static_cast<const Uint8*>(frame.data[i]); };
  const gint* stride = frame.info.stride;
  const int status = format == SDL_PIXELFORMAT_NV12
                         ? SDL_UpdateNVTexture(texture_.get(), nullptr, plane(0), stride[0], plane(1), stride[1])
                         : SDL_UpdateYUVTexture(texture_.get(), nullptr, plane(0), stride[0], plane(1), stride[1],
                                                plane(2), stride[2]);
  const SDL_Rect rect = frameRect();
  return status == 0 && SDL_RenderCopy(renderer_.get(), texture_.get(), nullptr, &rect) == 0;
}

void Screen::drawPanels(SDL_Surface* target) {
  for (size_t i = 0; i < panels_.size(); ++i) {
    const auto kind = static_cast<PanelKind>(i);
    auto& [pixels, texture] = panels_[i];
    if (!pixels && !surface_.panels[i].empty())
      pixels = drawPanel(kind, surface_.panels[i], size_);
    if (!pixels)
      continue;
    SDL_Rect place = placeOf(kind, *pixels, size_);
    if (target != nullptr) {
      SDL_BlitSurface(pixels.get(), nullptr, target, &place);
      continue;
    }
    if (!texture)
      texture.reset(SDL_CreateTextureFromSurface(renderer_.get(), pixels.get()));
    SDL_RenderCopy(renderer_.get(), texture.get(), nullptr, &place);
  }
}

}  // namespace nestri::view
