// SPDX-License-Identifier: Apache-2.0
// Exports functions and reads their arguments, for the addons that receive a room.
#pragma once

#include "native/receive/connection.h"

#include <napi.h>

namespace nestri {

using Call = const Napi::CallbackInfo&;

/// The fields of a call's first argument.
struct Fields {
  explicit Fields(Call call) : object(call[0].ToObject()) {}
  std::string text(const char* name) const { return object.Get(name).ToString(); }
  int number(const char* name) const { return object.Get(name).ToNumber(); }
  bool flag(const char* name) const { return object.Get(name).ToBoolean(); }
  Napi::Object object;
};

/// Converts a NativeOffer of src/offer.ts.
inline Offer toOffer(const Fields& from) {
  Offer offer{.sdp = from.text("sdp"),
              .video = {.codec = from.text("codec"),
                        .ssrc = static_cast<uint32_t>(from.number("videoSsrc")),
                        .resentSsrc = static_cast<uint32_t>(from.number("resentSsrc")),
                        .captureTimeId = from.number("captureTimeId"),
                        .transportSeqId = from.number("transportSeqId")},
              .hasInput = from.flag("hasInput"),
              .isSurround = from.flag("isSurround"),
              .echoStreamId = from.number("echoStreamId")};
  const auto servers = from.object.Get("iceServers").As<Napi::Array>();
  for (uint32_t i = 0; i < servers.Length(); ++i)
    offer.iceServers.push_back(servers.Get(i).ToString());
  return offer;
}

void define(Napi::Object exports, const char* name, auto function) {
  exports.Set(name, Napi::Function::New(exports.Env(), function, name));
}

}  // namespace nestri
