// SPDX-License-Identifier: Apache-2.0
// Draws video and panels into the window: with OpenGL on a GPU, otherwise directly into X11 shared memory, which is
// much cheaper than software OpenGL. Runs on the window thread.
#pragma once

#include "native/base/error.h"
#include "panel.h"
#include "pixel_writer.h"

#include <gst/video/video.h>

#include <array>

namespace nestri::view {

struct ScreenOptions {
  int widthPx = 0;
  int heightPx = 0;
  bool vsync = false;
};

/// VideoLayout of packages/protocol.
struct VideoLayout {
  SDL_Point desktop{};
  bool isPixelArt = false;
  /// Zero if the pixels are square.
  SDL_Point shape{};
};

/// What the window looks like, beside the picture.
struct Surface {
  std::string title;
  bool isFullscreen = false;
  /// By PanelKind; empty = none.
  std::array<std::string, 3> panels;
  VideoLayout layout;
};

class Screen {
 public:
  /// Says what draws. The window stays hidden until it has a surface.
  Result<std::string> open(const ScreenOptions& options);
  void setSurface(Surface surface);
  /// True = it has another size or format than the one before.
  bool setFrame(SamplePtr frame);
  /// False = it could not be drawn.
  bool draw();

  [[nodiscard]] SDL_Window* window() const { return window_.get(); }
  [[nodiscard]] GstSample* frame() const { return frame_.get(); }
  [[nodiscard]] const GstVideoInfo& format() const { return format_; }
  /// The current frame, if any, with the shape of its pixels in its caps.
  [[nodiscard]] SamplePtr shapedFrame() const;
  /// In pixels, as of the last draw().
  [[nodiscard]] SDL_Point size() const { return size_; }
  [[nodiscard]] bool isFullscreen() const { return surface_.isFullscreen; }
  /// From 0..1 over the window to 0..1 over the picture.
  [[nodiscard]] std::pair<double, double> inFrame(double x, double y) const;

 private:
  using TexturePtr = CPtr<SDL_Texture, &SDL_DestroyTexture>;
  struct Panel {
    SurfacePtr pixels;
    TexturePtr texture;
  };

  void resize(SDL_Point size);
  /// What applies to the current frame.
  [[nodiscard]] VideoLayout layout() const;
  /// The ratio of width and height in which it is shown.
  [[nodiscard]] SDL_Point shape() const;
  [[nodiscard]] SDL_Rect frameRect() const;
  bool drawByGpu(const GstVideoFrame& frame);
  void drawPanels(SDL_Surface* target);

  CPtr<SDL_Window, &SDL_DestroyWindow> window_;
  CPtr<SDL_Renderer, &SDL_DestroyRenderer> renderer_;
  TexturePtr texture_;
  std::array<Panel, 3> panels_;
  Surface surface_;
  SDL_Point size_{1, 1};
  SamplePtr frame_;
  GstVideoInfo format_{};
  PixelWriter writer_;
};

}  // namespace nestri::view
