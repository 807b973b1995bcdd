// SPDX-License-Identifier: Apache-2.0

#include "x11_connection.h"

#include "native/input/keymap.h"
#include "x11_requests.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>

namespace nestri {
namespace {

/// Identifies the extension to XCB, which keeps per-connection state under it and never writes to what is ours but the
/// id.
xcb_extension_t xtestExtension{"XTEST", 0};
xcb_extension_t keyboardExtension{"XKEYBOARD", 0};

constexpr uint8_t kFakeInputOpcode = 2;
constexpr uint8_t kUseExtensionOpcode = 0;
constexpr uint8_t kLatchLockStateOpcode = 5;
/// Num Lock is the second modifier in all keymaps of xkeyboard-config.
constexpr uint8_t kNumLockMask = XCB_MOD_MASK_2;
/// XKB's bits for the active layout, if a keymap has several.
constexpr uint16_t kGroupMask = 0x6000;
/// How long a server is waited for that does not read. Then nothing is sent until it does.
constexpr int kServerTimeoutMs = 1000;

/// XTestFakeInput of the XTEST extension, protocol version 2.2. XCB fills in the first and third field.
struct FakeInputRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = kFakeInputOpcode;
  uint16_t length = 0;
  uint8_t type = 0;
  uint8_t detail = 0;
  uint16_t pad0 = 0;
  uint32_t time = 0;  // 0 = at once
  uint32_t root = 0;
  uint32_t pad1[2] = {};
  int16_t rootX = 0;
  int16_t rootY = 0;
  uint8_t pad2[7] = {};
  uint8_t deviceId = 0;
};
static_assert(sizeof(FakeInputRequest) == 36);

/// XkbUseExtension of the X Keyboard Extension, protocol version 1.0: without it the server refuses all others.
struct UseExtensionRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = kUseExtensionOpcode;
  uint16_t length = 0;
  uint16_t wantedMajor = 1;
  uint16_t wantedMinor = 0;
};
static_assert(sizeof(UseExtensionRequest) == 8);

/// XkbLatchLockState of the same protocol.
struct LatchLockStateRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = kLatchLockStateOpcode;
  uint16_t length = 0;
  uint16_t deviceSpec = 0x100;  // the core keyboard
  uint8_t affectModLocks = 0;
  uint8_t modLocks = 0;
  uint8_t lockGroup = 0;
  uint8_t groupLock = 0;
  uint8_t affectModLatches = 0;
  uint8_t modLatches = 0;
  uint8_t pad = 0;
  uint8_t latchGroup = 0;
  int16_t groupLatch = 0;
};
static_assert(sizeof(LatchLockStateRequest) == 16);

}  // namespace

Result<std::unique_ptr<X11Connection>> X11Connection::open(const std::string& display) {
  int screenNumber = 0;
  xcb_connection_t* connection = connectToDisplay(display, &screenNumber);
  const auto refuse = [&](const char* reason) {
    xcb_disconnect(connection);
    return fail("ERR_INPUT", "input cannot be sent to the X display " + display + ": " + reason);
  };
  if (const int error = xcb_connection_has_error(connection); error != 0)
    return refuse(reasonOf(error));
  const xcb_screen_t* screen = screenOf(connection, screenNumber);
  if (screen == nullptr)
    return refuse("it has no screen");
  if (extensionOf(connection, xtestExtension) == nullptr)
    return refuse("its server lacks the XTEST extension");
  return std::unique_ptr<X11Connection>(new X11Connection(connection, *screen));
}

X11Connection::X11Connection(xcb_connection_t* connection, const xcb_screen_t& screen)
    : connection_(connection), root_(screen.root), widthPx_(screen.width_in_pixels),
      heightPx_(screen.height_in_pixels) {
  const uint32_t mask = XCB_EVENT_MASK_STRUCTURE_NOTIFY;  // tells when the screen changes its size
  xcb_change_window_attributes(connection_, root_, XCB_CW_EVENT_MASK, &mask);
  openKeyboardExtension();
}

X11Connection::~X11Connection() {
  xcb_disconnect(connection_);
}

bool X11Connection::isAlive() const {
  return xcb_connection_has_error(connection_) == 0;
}

void X11Connection::fakeKey(uint8_t keycode, bool pressed) {
  fakeInput(pressed ? XCB_KEY_PRESS : XCB_KEY_RELEASE, keycode, 0, 0);
}

void X11Connection::fakeButton(uint8_t button, bool pressed) {
  fakeInput(pressed ? XCB_BUTTON_PRESS : XCB_BUTTON_RELEASE, button, 0, 0);
}

void X11Connection::fakeMove(bool relative, int x, int y) {
  fakeInput(XCB_MOTION_NOTIFY, relative ? 1 : 0, x, y);
}

void X11Connection::notify(xcb_window_t window) {
  if (window == 0 || !canSend())
    return;
  xcb_client_message_event_t event{};
  event.response_type = XCB_CLIENT_MESSAGE;
  event.format = 32;
  event.window = window;
  xcb_send_event(connection_, 0, window, 0, reinterpret_cast<const char*>(&event));
}

void X11Connection::mapKeycodes(uint8_t first, std::span<const KeySymbols> keys) {
  if (!keys.empty() && canSend())
    xcb_change_keyboard_mapping(connection_, static_cast<uint8_t>(keys.size()), first, 2, keys.front().data());
}

KeyboardState X11Connection::readKeyboard() {
  if (!canSend())
    return {};
  const MallocPtr<xcb_query_pointer_reply_t> pointer{
      static_cast<xcb_query_pointer_reply_t*>(awaitReply(xcb_query_pointer(connection_, root_).sequence))};
  if (!pointer)
    return {};
  KeyboardState state{
      .keys = {}, .capsLock = (pointer->mask & XCB_MOD_MASK_LOCK) != 0, .numLock = (pointer->mask & kNumLockMask) != 0};
  const MallocPtr<xcb_get_keyboard_mapping_reply_t> map{static_cast<xcb_get_keyboard_mapping_reply_t*>(
      awaitReply(xcb_get_keyboard_mapping(connection_, xKeycode(1), kLastLayoutKey).sequence))};
  const size_t width = map ? map->keysyms_per_keycode : 0;
  if (width < 2 || map->length < width * kLastLayoutKey || (pointer->mask & kGroupMask) != 0)
    return state;
  const xcb_keysym_t* keysyms = xcb_get_keyboard_mapping_keysyms(map.get());
  state.keys.resize(kLastLayoutKey + 1);
  for (size_t code = 1; code <= kLastLayoutKey; ++code)
    state.keys[code] = {keysyms[(code - 1) * width], keysyms[((code - 1) * width) + 1]};
  return state;
}

void* X11Connection::awaitReply(unsigned sequence) {
  xcb_flush(connection_);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(kServerTimeoutMs);
  void* reply = nullptr;
  while (xcb_poll_for_reply(connection_, sequence, &reply, nullptr) == 0) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    if (left.count() <= 0) {
      xcb_discard_reply(connection_, sequence);
      break;
    }
    pollfd socket{xcb_get_file_descriptor(connection_), POLLIN, 0};
    poll(&socket, 1, static_cast<int>(left.count()));
  }
  return reply;
}

void X11Connection::flush() {
  if (canSend())
    xcb_flush(connection_);
  readEvents();
}

void X11Connection::readEvents() {
  // Reading is also how XCB learns that the server is gone.
  while (MallocPtr<xcb_generic_event_t> event{xcb_poll_for_event(connection_)}) {
    // Errors come here too (response_type 0), e.g. for a button that this server does not have: nothing to do.
    if ((event->response_type & 0x7F) != XCB_CONFIGURE_NOTIFY)
      continue;
    const auto* configure = reinterpret_cast<const xcb_configure_notify_event_t*>(event.get());
    if (configure->window != root_)
      continue;
    widthPx_ = configure->width;
    heightPx_ = configure->height;
  }
}

void X11Connection::fakeInput(uint8_t type, uint8_t detail, int x, int y) {
  if (!canSend())
    return;
  FakeInputRequest request;
  request.type = type;
  request.detail = detail;
  request.root = type == XCB_MOTION_NOTIFY && detail == 0 ? root_ : XCB_NONE;
  request.rootX = static_cast<int16_t>(x);
  request.rootY = static_cast<int16_t>(y);
  sendRequest(connection_, xtestExtension, request, true);
}

void X11Connection::openKeyboardExtension() {
  if (extensionOf(connection_, keyboardExtension) == nullptr)
    return;
  UseExtensionRequest request;
  hasKeyboardExtension_ = ask<void>(connection_, keyboardExtension, request) != nullptr;
}

void X11Connection::setLocks(bool caps, bool num) {
  if (!hasKeyboardExtension_ || !canSend())
    return;
  LatchLockStateRequest request;
  request.affectModLocks = XCB_MOD_MASK_LOCK | kNumLockMask;
  request.modLocks = static_cast<uint8_t>((caps ? XCB_MOD_MASK_LOCK : 0) | (num ? kNumLockMask : 0));
  sendRequest(connection_, keyboardExtension, request, true);
}

/// False where the server is gone (a write would raise SIGPIPE) or has stopped reading (a write would block the caller,
/// who holds the hub's lock). One that is busy with drawing reads again within kServerTimeoutMs: no press may be lost
/// to it.
bool X11Connection::canSend() {
  if (!isAlive())
    return false;
  pollfd socket{xcb_get_file_descriptor(connection_), POLLOUT, 0};
  const int ready = poll(&socket, 1, hasStopped_ ? 0 : kServerTimeoutMs);
  hasStopped_ = ready == 0;
  return ready == 1 && socket.revents == POLLOUT;
}

}  // namespace nestri
