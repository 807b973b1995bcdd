// SPDX-License-Identifier: Apache-2.0
// Converts a pointer event to the message `pointer` of packages/protocol/src/messages/pointer.ts.
#pragma once

#include "common/media_types.h"
#include "native/base/gst_ptr.h"

#include <napi.h>

namespace nestri::binding {

inline Napi::Object pointerToJs(Napi::Env env, const PointerEvent& event) {
  Napi::Object message = Napi::Object::New(env);
  message.Set("type", "pointer");
  if (event.position) {
    Napi::Object position = Napi::Object::New(env);
    position.Set("x", event.position->x);
    position.Set("y", event.position->y);
    position.Set("widthPx", event.position->widthPx);
    position.Set("heightPx", event.position->heightPx);
    message.Set("position", position);
  }
  if (event.image) {
    Napi::Object image = Napi::Object::New(env);
    image.Set("widthPx", event.image->widthPx);
    image.Set("heightPx", event.image->heightPx);
    image.Set("hotX", event.image->hotX);
    image.Set("hotY", event.image->hotY);
    const CPtr<gchar, &g_free> base64(g_base64_encode(event.image->rgba.data(), event.image->rgba.size()));
    image.Set("rgba", Napi::String::New(env, base64.get()));
    message.Set("image", image);
  }
  return message;
}

}  // namespace nestri::binding
