// SPDX-License-Identifier: Apache-2.0
#include "gpu_frames.h"

#include "loaded_library.h"

#include <fcntl.h>
#include <gst/allocators/gstdmabuf.h>
#include <gst/video/video.h>
#include <poll.h>

#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstring>
#include <utility>

namespace nestri {
namespace {

// Of gbm.h and drm_fourcc.h.
constexpr uint32_t kForRendering = 1 << 2;
constexpr uint32_t kLinear = 1 << 4;
constexpr uint64_t kLinearModifier = 0;
constexpr uint64_t kUnknownModifier = 0x00ffffffffffffff;

/// A driver that takes longer than this for one picture hangs; the next picture may come through.
constexpr int kDrawingMs = 100;

std::string nameOf(Fourcc fourcc) {
  std::string name(4, ' ');
  for (size_t i = 0; i < name.size(); ++i)
    name[i] = static_cast<char>(fourcc >> (8 * i) & 0xff);
  return name;
}

/// A layout as GStreamer writes it.
std::string textOf(uint64_t modifier) {
  char text[20];
  std::snprintf(text, sizeof text, "0x%016llx", static_cast<unsigned long long>(modifier));
  return text;
}

/// The layout in a text such as `XR24:0x0100000000000002`; without a number the lines follow each other.
std::optional<uint64_t> layoutIn(std::string_view text, const std::string& name) {
  if (!text.starts_with(name))
    return std::nullopt;
  text.remove_prefix(name.size());
  uint64_t modifier = kLinearModifier;
  if (text.starts_with(":0x"))
    std::from_chars(text.data() + 3, text.data() + text.size(), modifier, 16);
  return modifier;
}

std::optional<uint64_t> layoutIn(const GValue* formats, const std::string& name) {
  if (G_VALUE_HOLDS_STRING(formats))
    return layoutIn(g_value_get_string(formats), name);
  for (guint i = 0; GST_VALUE_HOLDS_LIST(formats) && i < gst_value_list_get_size(formats); ++i) {
    if (const auto found = layoutIn(gst_value_list_get_value(formats, i), name))
      return found;
  }
  return std::nullopt;
}

}  // namespace

GpuFrame GpuFrame::of(GstBuffer* buffer, const GstCaps* caps) {
  const GstVideoMeta* meta = gst_buffer_get_video_meta(buffer);
  const char* format = gst_structure_get_string(gst_caps_get_structure(caps, 0), "drm-format");
  const Fourcc fourcc = GST_STR_FOURCC(format);
  return {.fourcc = fourcc,
          .widthPx = meta->width,
          .heightPx = meta->height,
          .strideBytes = static_cast<uint32_t>(meta->stride[0]),
          .offsetBytes = static_cast<uint32_t>(meta->offset[0]),
          .modifier = layoutIn(format, nameOf(fourcc)).value_or(kLinearModifier),
          .memory = MemoryPtr(gst_buffer_get_memory(buffer, 0))};
}

int GpuFrame::file() const {
  return gst_dmabuf_memory_get_fd(memory.get());
}

BufferPtr GpuFrame::wrap(const std::optional<Viewport>& viewport) const {
  BufferPtr buffer(gst_buffer_new());
  gst_buffer_append_memory(buffer.get(), gst_memory_ref(memory.get()));
  gsize offsets[GST_VIDEO_MAX_PLANES] = {offsetBytes};
  gint strides[GST_VIDEO_MAX_PLANES] = {static_cast<gint>(strideBytes)};
  gst_buffer_add_video_meta_full(buffer.get(), GST_VIDEO_FRAME_FLAG_NONE, gst_video_format_from_string("DMA_DRM"),
                                 widthPx, heightPx, 1, offsets, strides);
  if (viewport) {
    GstVideoCropMeta* crop = gst_buffer_add_video_crop_meta(buffer.get());
    crop->x = viewport->x;
    crop->y = viewport->y;
    crop->width = viewport->size.widthPx;
    crop->height = viewport->size.heightPx;
  }
  return buffer;
}

CapsPtr GpuFrame::caps(int framerateFps, const std::optional<Viewport>& viewport) const {
  const FrameSize shown = viewport ? viewport->size : size();
  std::string format = nameOf(fourcc);
  if (modifier != kLinearModifier)
    format.append(":").append(textOf(modifier));
  CapsPtr caps(gst_caps_new_simple(
      "video/x-raw", "format", G_TYPE_STRING, "DMA_DRM", "drm-format", G_TYPE_STRING, format.c_str(), "width",
      G_TYPE_INT, shown.widthPx, "height", G_TYPE_INT, shown.heightPx, "framerate", GST_TYPE_FRACTION, framerateFps, 1,
      "interlace-mode", G_TYPE_STRING, "progressive", "pixel-aspect-ratio", GST_TYPE_FRACTION, 1, 1, nullptr));
  gst_caps_set_features_simple(caps.get(), gst_caps_features_new(GST_CAPS_FEATURE_MEMORY_DMABUF, nullptr));
  return caps;
}

void GpuFrame::awaitDrawing() const {
  pollfd drawn{file(), POLLIN, 0};
  poll(&drawn, 1, kDrawingMs);
}

struct GpuAllocator::Driver {
  explicit Driver(const std::string& renderNode)
      : node(::open(renderNode.c_str(), O_RDWR | O_CLOEXEC)), library(loadLibrary("libgbm.so.1")) {
    if (node.get() >= 0 && library)
      device = call<void*(int)>("gbm_create_device")(node.get());
  }
  ~Driver() {
    if (device != nullptr)
      call<void(void*)>("gbm_device_destroy")(device);
  }
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;

  template <typename Function>
  [[nodiscard]] Function* call(const char* name) const {
    return symbol<Function>(library, name);
  }

  [[nodiscard]] void* allocate(Fourcc fourcc, uint32_t widthPx, uint32_t heightPx, std::optional<uint64_t> modifier) {
    const auto plain = [&](uint32_t flags) {
      return call<void*(void*, uint32_t, uint32_t, uint32_t, uint32_t)>("gbm_bo_create")(device, widthPx, heightPx,
                                                                                         fourcc, flags);
    };
    if (!modifier)
      return plain(kForRendering);
    void* made = call<void*(void*, uint32_t, uint32_t, uint32_t, const uint64_t*, unsigned, uint32_t)>(
        "gbm_bo_create_with_modifiers2")(device, widthPx, heightPx, fourcc, &*modifier, 1, kForRendering);
    // Drivers that know no layouts by number have this one.
    return made == nullptr && *modifier == kLinearModifier ? plain(kForRendering | kLinear) : made;
  }

  const Descriptor node;
  const LoadedLibrary library;
  void* device = nullptr;
  const ObjectPtr<GstAllocator> files{gst_dmabuf_allocator_new()};
};

GpuAllocator::GpuAllocator(std::unique_ptr<Driver> driver) : driver_(std::move(driver)) {}
GpuAllocator::~GpuAllocator() = default;

Result<std::unique_ptr<GpuAllocator>> GpuAllocator::open(const std::string& renderNode) {
  if (gst_video_format_from_string("DMA_DRM") == GST_VIDEO_FORMAT_UNKNOWN)
    return fail("ERR_GPU", "frames in GPU memory need GStreamer 1.24 or later");
  auto driver = std::make_unique<Driver>(renderNode);
  if (driver->node.get() < 0)
    return fail("ERR_GPU", renderNode + " cannot be opened: " + std::strerror(errno));
  if (driver->device == nullptr)
    return fail("ERR_GPU", driver->library ? "no driver for " + renderNode + " allocates buffers (GBM)"
                                           : "libgbm.so.1 is not installed");
  return std::unique_ptr<GpuAllocator>(new GpuAllocator(std::move(driver)));
}

Result<GpuFrame> GpuAllocator::make(Fourcc fourcc, uint32_t widthPx, uint32_t heightPx,
                                    std::optional<uint64_t> modifier) {
  void* made = driver_->allocate(fourcc, widthPx, heightPx, modifier);
  if (made == nullptr)
    return fail("ERR_GPU", "the GPU driver cannot allocate a " + nameOf(fourcc) + " frame of " +
                               std::to_string(widthPx) + "x" + std::to_string(heightPx) + " in layout " +
                               textOf(modifier.value_or(kUnknownModifier)) + ": " + std::strerror(errno));
  const std::unique_ptr<void, void (*)(void*)> buffer(made, driver_->call<void(void*)>("gbm_bo_destroy"));
  // A second plane holds what the GPU compresses by; encoders take none.
  if (driver_->call<int(void*)>("gbm_bo_get_plane_count")(made) != 1)
    return fail("ERR_GPU", "the GPU driver offers the encoder's buffer layout only with compression");
  GpuFrame frame{
      .fourcc = fourcc,
      .widthPx = widthPx,
      .heightPx = heightPx,
      .strideBytes = driver_->call<uint32_t(void*)>("gbm_bo_get_stride")(made),
      .offsetBytes = driver_->call<uint32_t(void*, int)>("gbm_bo_get_offset")(made, 0),
      .modifier = driver_->call<uint64_t(void*)>("gbm_bo_get_modifier")(made),
      .memory = nullptr,
  };
  if (frame.modifier == kUnknownModifier)
    frame.modifier = kLinearModifier;
  // The memory lives as long as this file, whatever becomes of the allocator.
  const int file = driver_->call<int(void*)>("gbm_bo_get_fd")(made);
  if (file < 0)
    return fail("ERR_GPU", "the GPU driver cannot export frames as DMA-BUF");
  const off_t end = lseek(file, 0, SEEK_END);
  const gsize bytes = end > 0 ? static_cast<gsize>(end) : gsize{frame.strideBytes} * heightPx;
  frame.memory.reset(gst_dmabuf_allocator_alloc(driver_->files.get(), file, bytes));
  return frame;
}

void shareGlDisplay(GstElement* bin) {
  if (!elementMadeBy(bin, "glupload"))
    return;
  // Never freed, like the EGLDisplay behind it.
  static GstContext* const display = [] {
    const ObjectPtr<GstElement> opener = makeElement("glupload");
    gst_element_set_state(opener.get(), GST_STATE_READY);
    GstContext* opened = gst_element_get_context(opener.get(), "gst.gl.GLDisplay");
    gst_element_set_state(opener.get(), GST_STATE_NULL);
    return opened;
  }();
  if (display != nullptr)
    gst_element_set_context(bin, display);
}

Result<std::optional<uint64_t>> layoutFor(const std::string& launch, Fourcc fourcc) {
  const std::string first = launch.substr(0, launch.find(" ! "));
  GError* raw = nullptr;
  GstElement* parsed =
      gst_parse_bin_from_description_full(first.c_str(), TRUE, nullptr, GST_PARSE_FLAG_FATAL_ERRORS, &raw);
  const ErrorPtr error(raw);
  if (parsed == nullptr)
    return fail("ERR_GPU", error ? error->message : first + " cannot be made");
  const ObjectPtr<GstElement> element(GST_ELEMENT(gst_object_ref_sink(parsed)));
  shareGlDisplay(element.get());
  // Only a driver that is open can tell.
  if (gst_element_set_state(element.get(), GST_STATE_READY) == GST_STATE_CHANGE_FAILURE)
    return fail("ERR_GPU", first + " cannot open the GPU");
  const CapsPtr caps(gst_pad_query_caps(staticPad(element.get(), "sink").get(), nullptr));
  gst_element_set_state(element.get(), GST_STATE_NULL);
  bool takesAny = false;
  for (guint i = 0; i < gst_caps_get_size(caps.get()); ++i) {
    if (gst_caps_features_contains(gst_caps_get_features(caps.get(), i), GST_CAPS_FEATURE_MEMORY_DMABUF) == FALSE)
      continue;
    const GValue* formats = gst_structure_get_value(gst_caps_get_structure(caps.get(), i), "drm-format");
    if (formats == nullptr) {
      takesAny = true;
    } else if (const auto layout = layoutIn(formats, nameOf(fourcc))) {
      return layout;
    }
  }
  if (takesAny)
    return std::nullopt;
  return fail("ERR_GPU", first + " takes no " + nameOf(fourcc) + " pictures of a GPU");
}

}  // namespace nestri
