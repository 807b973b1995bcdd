// SPDX-License-Identifier: Apache-2.0
// Converts C++ values from and to JavaScript, with the field names of streamer/src/addon/addon.ts. The caller validates
// options; a field of the wrong type reads as empty or zero. JavaScript thread only.
#pragma once

#include "common/framing.h"
#include "common/media_types.h"
#include "encode/probe.h"
#include "encode/registry.h"
#include "loopback/loopback.h"

#include <napi.h>

#include <map>

namespace nestri::binding {

SessionOptions toSessionOptions(const Napi::Object& from);
EncoderOptions toEncoderOptions(const Napi::Object& from);
FrameSize toFrameSize(const Napi::Object& from);
/// Nothing for null.
std::optional<Viewport> toViewport(const Napi::Value& from);
std::vector<SeatedPlayer> toSeatedPlayers(const Napi::Value& from);
LoopbackStep toLoopbackStep(const Napi::Object& from);
PatternStep toPatternStep(const Napi::Object& from);
ProbeOptions toProbeOptions(const Napi::Object& from);

Napi::Value toJs(Napi::Env env, const std::map<std::string, FrameSize>& screens);
Napi::Value toJs(Napi::Env env, const ElementInfo& info);
Napi::Value toJs(Napi::Env env, const ProbeResult& result);
Napi::Value toJs(Napi::Env env, const LoopbackResult& result);
Napi::Value toJs(Napi::Env env, const PatternResult& result);
Napi::Value toJs(Napi::Env env, const Event& event);
Napi::Value toJs(Napi::Env env, const Stats& stats, uint64_t eventsDropped);

}  // namespace nestri::binding
