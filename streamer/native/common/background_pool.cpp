// SPDX-License-Identifier: Apache-2.0
#include "background_pool.h"

#include <sys/resource.h>

#include <memory>
#include <thread>

namespace nestri {
namespace {

/// Half the weight of other threads: it yields to them, but still gets a third of a contended core.
constexpr int kBackgroundNice = 3;

struct NestriBackgroundPool {
  GstTaskPool parent;
};
struct NestriBackgroundPoolClass {
  GstTaskPoolClass parent;
};
G_DEFINE_TYPE(NestriBackgroundPool, nestri_background_pool, GST_TYPE_TASK_POOL)

void nestri_background_pool_class_init(NestriBackgroundPoolClass* klass) {
  klass->parent.push = [](GstTaskPool*, GstTaskPoolFunction task, gpointer data, GError**) -> gpointer {
    return std::make_unique<std::jthread>([task, data] {
             // On Linux this applies to the calling thread only.
             setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + kBackgroundNice);
             task(data);
           })
        .release();
  };
  klass->parent.join = [](GstTaskPool*, gpointer thread) {
    const std::unique_ptr<std::jthread> joined(static_cast<std::jthread*>(thread));
  };
}

void nestri_background_pool_init(NestriBackgroundPool* /*self*/) {}

}  // namespace

ObjectPtr<GstTaskPool> makeBackgroundPool() {
  return ObjectPtr<GstTaskPool>(
      GST_TASK_POOL(gst_object_ref_sink(g_object_new(nestri_background_pool_get_type(), nullptr))));
}

}  // namespace nestri
