// SPDX-License-Identifier: Apache-2.0
// libwayland interface tables for wlr-screencopy (version 3), linux-dmabuf (3), wlr-virtual-pointer (1),
// virtual-keyboard (1) and wlr-data-control (1). A request's opcode is its position in the protocol. They are written
// by hand because Debian's wayland-protocols has the XML of linux-dmabuf only.
#pragma once

#include <wayland-client.h>

#include <cstdint>

namespace nestri {

extern const wl_interface screencopyManagerInterface;
extern const wl_interface screencopyFrameInterface;
extern const wl_interface linuxDmabufInterface;
extern const wl_interface linuxBufferParamsInterface;
extern const wl_interface virtualPointerManagerInterface;
extern const wl_interface virtualPointerInterface;
extern const wl_interface virtualKeyboardManagerInterface;
extern const wl_interface virtualKeyboardInterface;
extern const wl_interface dataControlManagerInterface;
extern const wl_interface dataControlDeviceInterface;
extern const wl_interface dataControlSourceInterface;
extern const wl_interface dataControlOfferInterface;

namespace screencopy {
enum Manager : uint32_t { kCaptureOutput = 0 };
enum Frame : uint32_t { kCopy = 0, kDestroy = 1, kCopyWithDamage = 2 };

/// Events of a frame, in the protocol's order.
struct FrameListener {
  void (*buffer)(void*, wl_proxy*, uint32_t format, uint32_t widthPx, uint32_t heightPx, uint32_t strideBytes);
  void (*flags)(void*, wl_proxy*, uint32_t flags);
  void (*ready)(void*, wl_proxy*, uint32_t secondsHigh, uint32_t secondsLow, uint32_t nanoseconds);
  void (*failed)(void*, wl_proxy*);
  void (*damage)(void*, wl_proxy*, uint32_t x, uint32_t y, uint32_t widthPx, uint32_t heightPx);
  void (*dmabuf)(void*, wl_proxy*, uint32_t fourcc, uint32_t widthPx, uint32_t heightPx);
  void (*bufferDone)(void*, wl_proxy*);
};
}  // namespace screencopy

namespace linux_dmabuf {
enum Manager : uint32_t { kDestroy = 0, kCreateParams = 1 };
enum Params : uint32_t { kDestroyParams = 0, kAdd = 1, kCreate = 2 };

/// Events of the parameters of one buffer.
struct ParamsListener {
  void (*created)(void*, wl_proxy*, wl_buffer* buffer);
  void (*failed)(void*, wl_proxy*);
};
}  // namespace linux_dmabuf

namespace virtual_pointer {
enum Manager : uint32_t { kCreate = 0 };
enum Request : uint32_t {
  kMotion = 0,
  kMotionAbsolute = 1,
  kButton = 2,
  kFrame = 4,
  kAxisSource = 5,
  kAxisDiscrete = 7,
  kDestroy = 8
};
}  // namespace virtual_pointer

namespace virtual_keyboard {
enum Manager : uint32_t { kCreate = 0 };
enum Request : uint32_t { kKeymap = 0, kKey = 1, kModifiers = 2, kDestroy = 3 };
}  // namespace virtual_keyboard

namespace data_control {
enum Manager : uint32_t { kCreateSource = 0, kGetDevice = 1 };
enum Device : uint32_t { kSetSelection = 0, kDestroyDevice = 1 };
enum Source : uint32_t { kOffer = 0, kDestroySource = 1 };
enum Offer : uint32_t { kReceive = 0, kDestroyOffer = 1 };

struct DeviceListener {
  void (*dataOffer)(void*, wl_proxy*, wl_proxy* offer);
  /// `offer` is null when the clipboard is empty.
  void (*selection)(void*, wl_proxy*, wl_proxy* offer);
  void (*finished)(void*, wl_proxy*);
  void (*primarySelection)(void*, wl_proxy*, wl_proxy* offer);
};
struct SourceListener {
  void (*send)(void*, wl_proxy*, const char* type, int32_t file);
  void (*cancelled)(void*, wl_proxy*);
};
struct OfferListener {
  void (*offer)(void*, wl_proxy*, const char* type);
};
}  // namespace data_control

/// Ends an object by the request of that number.
inline void destroyProxy(wl_proxy* proxy, uint32_t request) {
  wl_proxy_marshal_flags(proxy, request, nullptr, wl_proxy_get_version(proxy), WL_MARSHAL_FLAG_DESTROY);
}

}  // namespace nestri
