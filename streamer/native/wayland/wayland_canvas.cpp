// SPDX-License-Identifier: Apache-2.0
#include "wayland_canvas.h"

#include "wayland_protocols.h"

#include <sys/mman.h>
#include <unistd.h>

#include <utility>

namespace nestri {
namespace {

/// Pixels as GStreamer calls them. wl_shm has numbers of its own for the first two; the rest are DRM's.
GstVideoFormat formatOf(uint32_t format) {
  switch (format) {
    case WL_SHM_FORMAT_ARGB8888:
    case WL_SHM_FORMAT_XRGB8888:
      return GST_VIDEO_FORMAT_BGRx;
    case WL_SHM_FORMAT_ABGR8888:
    case WL_SHM_FORMAT_XBGR8888:
      return GST_VIDEO_FORMAT_RGBx;
    case WL_SHM_FORMAT_BGR888:
      return GST_VIDEO_FORMAT_RGB;
    case WL_SHM_FORMAT_RGB888:
      return GST_VIDEO_FORMAT_BGR;
    default:
      return GST_VIDEO_FORMAT_UNKNOWN;
  }
}

}  // namespace

struct WaylandCanvas::Listener {
  static constexpr linux_dmabuf::ParamsListener kTaken{
      .created = [](void* self, wl_proxy*, wl_buffer* buffer) { static_cast<WaylandCanvas*>(self)->buffer_ = buffer; },
      .failed = [](void* self, wl_proxy*) { static_cast<WaylandCanvas*>(self)->refused_ = true; },
  };
};

std::unique_ptr<WaylandCanvas> WaylandCanvas::inMemory(wl_shm* shm, const CanvasShape& shape) {
  const size_t bytes = size_t{shape.strideBytes} * shape.heightPx;
  const int file = memfd_create("nestri-canvas", MFD_CLOEXEC);
  if (file < 0)
    return nullptr;
  void* pixels = MAP_FAILED;
  if (ftruncate(file, static_cast<off_t>(bytes)) == 0)
    pixels = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  std::unique_ptr<WaylandCanvas> made;
  if (pixels != MAP_FAILED) {
    made.reset(new WaylandCanvas(shape));
    wl_shm_pool* pool = wl_shm_create_pool(shm, file, static_cast<int32_t>(bytes));
    made->buffer_ =
        wl_shm_pool_create_buffer(pool, 0, static_cast<int32_t>(shape.widthPx), static_cast<int32_t>(shape.heightPx),
                                  static_cast<int32_t>(shape.strideBytes), shape.format);
    wl_shm_pool_destroy(pool);
    made->pixels_ = static_cast<uint8_t*>(pixels);
  }
  close(file);
  return made;
}

std::unique_ptr<WaylandCanvas> WaylandCanvas::onGpu(wl_proxy* dmabuf, const CanvasShape& shape, GpuFrame frame) {
  std::unique_ptr<WaylandCanvas> made(new WaylandCanvas(shape));
  made->request_ = wl_proxy_marshal_flags(dmabuf, linux_dmabuf::kCreateParams, &linuxBufferParamsInterface,
                                          wl_proxy_get_version(dmabuf), 0, nullptr);
  wl_proxy_add_listener(made->request_,
                        reinterpret_cast<void (**)(void)>(const_cast<linux_dmabuf::ParamsListener*>(&Listener::kTaken)),
                        made.get());
  const uint32_t version = wl_proxy_get_version(made->request_);
  wl_proxy_marshal_flags(made->request_, linux_dmabuf::kAdd, nullptr, version, 0, frame.file(), 0, frame.offsetBytes,
                         frame.strideBytes, static_cast<uint32_t>(frame.modifier >> 32),
                         static_cast<uint32_t>(frame.modifier));
  wl_proxy_marshal_flags(made->request_, linux_dmabuf::kCreate, nullptr, version, 0, shape.widthPx, shape.heightPx,
                         shape.format, 0);
  made->onGpu_ = std::move(frame);
  return made;
}

WaylandCanvas::~WaylandCanvas() {
  if (request_ != nullptr)
    destroyProxy(request_, linux_dmabuf::kDestroyParams);
  if (buffer_ != nullptr)
    wl_buffer_destroy(buffer_);
  if (pixels_ != nullptr)
    munmap(pixels_, size_t{shape_.strideBytes} * shape_.heightPx);
}

bool WaylandCanvas::isFree() const {
  return buffer_ != nullptr && (!onGpu_ || onGpu_->isFree());
}

ScreenPixels WaylandCanvas::pixels() const {
  return {formatOf(shape_.format), pixels_, static_cast<int>(shape_.strideBytes), static_cast<int>(shape_.widthPx),
          static_cast<int>(shape_.heightPx)};
}

}  // namespace nestri
