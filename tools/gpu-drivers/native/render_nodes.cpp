// SPDX-License-Identifier: Apache-2.0
// Makes plain files pass for render nodes, in the place of the kernel and udev. It is built as libgudev and libdrm,
// because the launcher passes LD_LIBRARY_PATH on, but not LD_PRELOAD.
#include <glib-object.h>
#include <glob.h>

#include <cstring>

namespace {

constexpr int kRenderNodeType = 2;

/// The start of libdrm's drmVersion.
struct DrmVersion {
  int major, minor, patch;
  int nameLength;
  const char* name;
};

}  // namespace

extern "C" {

GList* g_udev_client_query_by_subsystem(void* /*client*/, const char* subsystem) {
  const char* pattern = g_getenv("LIBVA_TEST_NODES");
  glob_t nodes{};
  if (pattern == nullptr || g_strcmp0(subsystem, "drm") != 0 || glob(pattern, 0, nullptr, &nodes) != 0)
    return nullptr;
  GList* devices = nullptr;
  for (size_t i = 0; i < nodes.gl_pathc; ++i) {
    auto* device = static_cast<GObject*>(g_object_new(G_TYPE_OBJECT, nullptr));
    g_object_set_data_full(device, "path", g_strdup(nodes.gl_pathv[i]), g_free);
    devices = g_list_append(devices, device);
  }
  globfree(&nodes);
  return devices;
}

const char* g_udev_device_get_device_file(GObject* device) {
  return static_cast<const char*>(g_object_get_data(device, "path"));
}

const char* g_udev_device_get_name(GObject* device) {
  return std::strrchr(g_udev_device_get_device_file(device), '/') + 1;
}

int drmGetNodeTypeFromFd(int /*node*/) {
  return kRenderNodeType;
}

const DrmVersion* drmGetVersion(int /*node*/) {
  static constexpr DrmVersion kVersion{.nameLength = 4, .name = "test"};
  return &kVersion;
}

void drmFreeVersion(DrmVersion* /*version*/) {}
}
