// SPDX-License-Identifier: Apache-2.0
#include "gst_start.h"

#include "native/base/gst_ptr.h"
#include "native/rtp/av1_payloader.h"

#include <dlfcn.h>

#include <mutex>

namespace nestri {
namespace {

/// Our encoder lies beside the addon, where it was built. If it is missing, or its library is, it is not registered.
void loadEncoder() {
  Dl_info self{};
  if (dladdr(reinterpret_cast<void*>(&loadEncoder), &self) == 0)
    return;
  const CharsPtr folder(g_path_get_dirname(self.dli_fname));
  const CharsPtr path(g_build_filename(folder.get(), "x264", "libgstnestrix264.so", nullptr));
  const ObjectPtr<GstPlugin> plugin(gst_plugin_load_file(path.get(), nullptr));
}

}  // namespace

Result<void> startGStreamer() {
  GError* raw = nullptr;
  if (gst_init_check(nullptr, nullptr, &raw) == FALSE) {
    const ErrorPtr error(raw);
    return fail("ERR_GSTREAMER", error ? error->message : "GStreamer did not start");
  }
  static std::once_flag once;
  std::call_once(once, [] {
    registerAv1Payloader();
    loadEncoder();
  });
  return {};
}

std::string gstreamerVersion() {
  const CharsPtr text(gst_version_string());
  return text.get();
}

}  // namespace nestri
