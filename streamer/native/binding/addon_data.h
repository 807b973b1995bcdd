// SPDX-License-Identifier: Apache-2.0
// The state of one Node environment (the main thread or a worker thread). There is no static state, so several workers
// may load the addon. Node frees it with the environment, after the cleanup hook has closed it.
#pragma once

#include "encode/probe.h"
#include "native/binding/event_queue.h"

#include <napi.h>

#include <map>
#include <memory>
#include <set>

namespace nestri::binding {

class SessionWrap;

struct AddonData {
  std::shared_ptr<EventQueue> queue;
  Napi::FunctionReference sessionClass;
  /// Sessions that are not closed; each removes itself.
  std::set<SessionWrap*> openSessions;
  std::map<uint64_t, ProbeHandle> probes;
  uint64_t nextProbe = 0;
};

/// The data of the environment. JavaScript thread.
inline AddonData& addonData(Napi::Env env) {
  return *env.GetInstanceData<AddonData>();
}

}  // namespace nestri::binding
