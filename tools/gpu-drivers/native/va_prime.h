// SPDX-License-Identifier: Apache-2.0
// VA surfaces from and to DMA-BUFs. The virtual GPU has only linear buffers.
#pragma once

#include "import_fault.h"
#include "va_surface.h"

#include <libdrm/drm_fourcc.h>
#include <va/va_drmcommon.h>

#include <optional>

/// A surface that shows the buffer's content whenever it is read. Only RGB can be imported.
inline std::optional<Surface> importSurface(int renderNode, const VADRMPRIMESurfaceDescriptor& prime) {
  const auto& object = prime.objects[0];
  const auto& layer = prime.layers[0];
  Surface surface(static_cast<int>(prime.width), static_cast<int>(prime.height), prime.fourcc);
  const size_t bytes = size_t{layer.pitch[0]} * prime.height;
  if (refusesImport() || !surface.isRgb() || prime.num_objects != 1 ||
      object.drm_format_modifier != DRM_FORMAT_MOD_LINEAR || layer.pitch[0] < prime.width * kRgbBytes ||
      layer.offset[0] + bytes > object.size)
    return std::nullopt;
  surface.pitchBytes = layer.pitch[0];
  surface.pixels->resize(bytes);
  surface.imported = std::make_shared<DmaBuf>(renderNode, object.fd);
  surface.importOffsetBytes = layer.offset[0];
  return surface;
}

/// Updates the pixels of an imported surface. Returns false if its buffer cannot be read.
inline bool readImported(const Surface& surface, VAContextID context) {
  if (!surface.imported->read(surface.widthPx, surface.heightPx, surface.importOffsetBytes, *surface.pixels))
    return false;
  recordImport(surface.pixels->size());
  injectImportFault(*surface.pixels, context, 0);
  return true;
}

/// Describes a surface's layout, from which GStreamer learns the driver's modifier. The file has none of its pixels.
inline VAStatus exportSurface(const Surface& surface, VADRMPRIMESurfaceDescriptor& prime) {
  const auto size = static_cast<uint32_t>(surface.pixels->size());
  const int file = memfd_create("va-surface", MFD_CLOEXEC);
  if (file < 0 || ftruncate(file, size) != 0)
    return VA_STATUS_ERROR_ALLOCATION_FAILED;
  prime = {.fourcc = surface.fourcc,
           .width = surface.whole().width,
           .height = surface.whole().height,
           .num_objects = 1,
           .objects = {{file, size, DRM_FORMAT_MOD_LINEAR}},
           .num_layers = surface.planes()};
  for (int plane = 0; plane < static_cast<int>(prime.num_layers); ++plane)
    prime.layers[plane] = {.num_planes = 1, .offset = {surface.offsetOf(plane)}, .pitch = {surface.pitchBytes}};
  return VA_STATUS_SUCCESS;
}
