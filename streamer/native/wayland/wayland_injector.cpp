// SPDX-License-Identifier: Apache-2.0
#include "wayland_injector.h"

#include "input/keyboard_layout.h"
#include "input/typist.h"
#include "native/base/monotonic.h"
#include "native/input/keymap.h"
#include "wayland_connection.h"
#include "wayland_protocols.h"

#include <sys/mman.h>
#include <unistd.h>

#include <chrono>
#include <optional>
#include <utility>
#include <vector>

namespace nestri {
namespace {

/// How far a notch scrolls, as libinput has it.
constexpr int kNotchLength = 15;
constexpr uint32_t kExtent = 65535;

uint32_t nowMs() {
  return static_cast<uint32_t>(monotonicMs());
}

/// Connection, keyboard and mouse: they come and go together.
class Devices {
 public:
  static Result<std::unique_ptr<Devices>> open(const std::string& display) {
    auto opened = WaylandConnection::open(display);
    if (!opened)
      return fail("ERR_INPUT", opened.error().message);
    std::unique_ptr<Devices> devices(new Devices(std::move(*opened)));
    if (devices->keyboard == nullptr || devices->pointer == nullptr)
      return fail("ERR_INPUT", "the compositor at " + display + " does not support a virtual keyboard and pointer");
    return devices;
  }

  ~Devices() {
    if (keyboard != nullptr)
      destroyProxy(keyboard, virtual_keyboard::kDestroy);
    if (pointer != nullptr)
      destroyProxy(pointer, virtual_pointer::kDestroy);
    for (wl_proxy* proxy : {keyboards_, pointers_, seat_}) {
      if (proxy != nullptr)
        wl_proxy_destroy(proxy);
    }
  }
  Devices(const Devices&) = delete;
  Devices& operator=(const Devices&) = delete;

  template <typename... Arguments>
  static void ask(wl_proxy* proxy, uint32_t request, Arguments... arguments) {
    wl_proxy_marshal_flags(proxy, request, nullptr, wl_proxy_get_version(proxy), 0, arguments...);
  }

  const std::unique_ptr<WaylandConnection> connection;
  wl_proxy* keyboard = nullptr;
  wl_proxy* pointer = nullptr;

 private:
  explicit Devices(std::unique_ptr<WaylandConnection> opened)
      : connection(std::move(opened)), seat_(connection->bind(wl_seat_interface, 1)),
        keyboards_(connection->bind(virtualKeyboardManagerInterface, 1)),
        pointers_(connection->bind(virtualPointerManagerInterface, 1)) {
    if (seat_ == nullptr || keyboards_ == nullptr || pointers_ == nullptr)
      return;
    keyboard =
        wl_proxy_marshal_flags(keyboards_, virtual_keyboard::kCreate, &virtualKeyboardInterface, 1, 0, seat_, nullptr);
    pointer =
        wl_proxy_marshal_flags(pointers_, virtual_pointer::kCreate, &virtualPointerInterface, 1, 0, seat_, nullptr);
  }

  wl_proxy* seat_;
  wl_proxy* keyboards_;
  wl_proxy* pointers_;
};

class WaylandInjector final : public InputInjector {
 public:
  WaylandInjector(std::string display, KeyboardLayout layout, std::unique_ptr<Devices> devices)
      : display_(std::move(display)), layout_(std::move(layout)), devices_(std::move(devices)) {
    sendMap();
  }

  void key(uint16_t evdevCode, bool pressed) override {
    typist_.noteKey(evdevCode, pressed);
    if (!isKeyCode(evdevCode) || !isReady())
      return;
    layout_.press(evdevCode, pressed);
    sendKey(evdevCode, pressed);
    sendModifiers();
  }

  void button(uint16_t evdevCode, bool pressed) override {
    if (!isMouseButtonCode(evdevCode) || !isReady())
      return;
    pointer(virtual_pointer::kButton, nowMs(), uint32_t{evdevCode}, uint32_t{pressed ? 1U : 0U});
    pointer(virtual_pointer::kFrame);
  }

  void wheel(int x, int y) override {
    if (!isReady())
      return;
    wheelX_ = scroll(wheelX_ + x, WL_POINTER_AXIS_HORIZONTAL_SCROLL);
    wheelY_ = scroll(wheelY_ + y, WL_POINTER_AXIS_VERTICAL_SCROLL);
  }

  void relative(int dx, int dy) override {
    if (!isReady())
      return;
    pointer(virtual_pointer::kMotion, nowMs(), wl_fixed_from_int(dx), wl_fixed_from_int(dy));
    pointer(virtual_pointer::kFrame);
  }

  void absolute(uint16_t x, uint16_t y) override {
    if (!isReady())
      return;
    pointer(virtual_pointer::kMotionAbsolute, nowMs(), uint32_t{x}, uint32_t{y}, kExtent, kExtent);
    pointer(virtual_pointer::kFrame);
  }

  void locks(bool caps, bool num) override {
    if (!isReady())
      return;
    layout_.setLocks(caps, num);
    sendModifiers();
  }

  void layout(const std::string& name) override {
    auto opened = KeyboardLayout::open(name);
    if (!opened)
      return;
    layout_ = std::move(*opened);
    spareKeys_.clear();
    typist_.forgetSpareKeys();
    if (isReady())
      sendMap();
  }

  void text(std::string_view utf8) override {
    if (isReady())
      typist_.type(utf8, layout_.state());
  }

  void flush() override {
    // Reading, too: an answer that nobody takes would fill the socket.
    if (devices_ != nullptr && !devices_->connection->dispatch(std::chrono::nanoseconds(0)))
      devices_.reset();
  }

 private:
  /// Whether there is a compositor; tries to get it back where there is none, at most once a second.
  bool isReady() {
    if (devices_ != nullptr && devices_->connection->isAlive())
      return true;
    const auto now = std::chrono::steady_clock::now();
    if (now < reconnectAt_)
      return false;
    reconnectAt_ = now + kReconnect;
    auto opened = Devices::open(display_);
    devices_ = opened ? std::move(*opened) : nullptr;
    if (devices_ != nullptr)
      sendMap();
    return devices_ != nullptr;
  }

  template <typename... Arguments>
  void pointer(uint32_t request, Arguments... arguments) {
    Devices::ask(devices_->pointer, request, arguments...);
  }

  void sendKey(uint16_t evdevCode, bool pressed) {
    Devices::ask(devices_->keyboard, virtual_keyboard::kKey, nowMs(), uint32_t{evdevCode}, uint32_t{pressed ? 1U : 0U});
  }

  void sendModifiers() {
    const Modifiers now = layout_.modifiers();
    if (now == sent_)
      return;
    sent_ = now;
    Devices::ask(devices_->keyboard, virtual_keyboard::kModifiers, now.depressed, now.latched, now.locked, now.group);
  }

  void sendMap() {
    const std::string map = layout_.text(spareKeys_);
    const int file = memfd_create("nestri-keymap", MFD_CLOEXEC);
    // With its terminating zero, as the protocol has it.
    const size_t bytes = map.size() + 1;
    if (file >= 0 && write(file, map.c_str(), bytes) == static_cast<ssize_t>(bytes)) {
      Devices::ask(devices_->keyboard, virtual_keyboard::kKeymap, uint32_t{WL_KEYBOARD_KEYMAP_FORMAT_XKB_V1}, file,
                   static_cast<uint32_t>(bytes));
      // A new map has forgotten them.
      sent_.reset();
      sendModifiers();
    }
    // libwayland has a copy of its own.
    if (file >= 0)
      close(file);
  }

  /// Turns whole notches into steps and returns the rest.
  int scroll(int sum, uint32_t axis) {
    const int notches = sum / kNotch;
    if (notches != 0) {
      pointer(virtual_pointer::kAxisSource, uint32_t{WL_POINTER_AXIS_SOURCE_WHEEL});
      pointer(virtual_pointer::kAxisDiscrete, nowMs(), axis, wl_fixed_from_int(notches * kNotchLength), notches);
      pointer(virtual_pointer::kFrame);
    }
    return sum % kNotch;
  }

  void bindSpareKeys(std::span<const KeySymbols> keys) {
    spareKeys_.assign(keys.begin(), keys.end());
    if (isReady())
      sendMap();
  }

  const std::string display_;
  KeyboardLayout layout_;
  std::unique_ptr<Devices> devices_;
  std::chrono::steady_clock::time_point reconnectAt_{};
  std::vector<KeySymbols> spareKeys_;
  Typist typist_{*this, [this](std::span<const KeySymbols> keys) { bindSpareKeys(keys); }};
  std::optional<Modifiers> sent_;
  int wheelX_ = 0;
  int wheelY_ = 0;
};

}  // namespace

Result<std::unique_ptr<InputInjector>> openWaylandInjector(const std::string& display, const std::string& layout) {
  auto keyboard = KeyboardLayout::open(layout);
  if (!keyboard)
    return std::unexpected(keyboard.error());
  auto devices = Devices::open(display);
  if (!devices)
    return std::unexpected(devices.error());
  return std::make_unique<WaylandInjector>(display, std::move(*keyboard), std::move(*devices));
}

}  // namespace nestri
