// SPDX-License-Identifier: Apache-2.0

#include "x11_injector.h"

#include <chrono>
#include <cmath>
#include <optional>

#include "input/typist.h"
#include "native/input/keymap.h"
#include "x11_connection.h"
#include "x11_focus.h"

namespace nestri {
namespace {

class X11Injector final : public InputInjector {
 public:
  X11Injector(std::string display, std::unique_ptr<X11Connection> connection, bool focuses)
      : display_(std::move(display)), connection_(std::move(connection)) {
    if (focuses)
      focus_.emplace(display_);
  }

  void key(uint16_t evdevCode, bool pressed) override {
    typist_.noteKey(evdevCode, pressed);
    if (const uint8_t keycode = xKeycode(evdevCode); keycode != 0 && isReady())
      connection_->fakeKey(keycode, pressed);
  }

  void button(uint16_t evdevCode, bool pressed) override {
    const uint8_t number = xButton(evdevCode);
    if (number == 0 || !isReady())
      return;
    connection_->fakeButton(number, pressed);
    if (pressed && focus_)
      connection_->notify(focus_->window());
  }

  void wheel(int x, int y) override {
    if (!isReady())
      return;
    wheelX_ = click(wheelX_ + x, 6, 7);
    wheelY_ = click(wheelY_ + y, 4, 5);
  }

  void relative(int dx, int dy) override {
    if (isReady())
      connection_->fakeMove(true, dx, dy);
  }

  void absolute(uint16_t x, uint16_t y) override {
    if (!isReady())
      return;
    // The screen may have been resized since the last message.
    connection_->readEvents();
    connection_->fakeMove(false, pixel(x, connection_->widthPx()), pixel(y, connection_->heightPx()));
  }

  void locks(bool caps, bool num) override {
    if (isReady())
      connection_->setLocks(caps, num);
  }

  void layout(const std::string& /*name*/) override { typist_.forgetSpareKeys(); }

  void text(std::string_view utf8) override {
    if (isReady())
      typist_.type(utf8, connection_->readKeyboard());
  }

  void flush() override {
    if (connection_ != nullptr)
      connection_->flush();
  }

 private:
  /// Whether there is a display; tries to get it back where there is none, at most once a second.
  bool isReady() {
    if (connection_ != nullptr && connection_->isAlive())
      return true;
    const auto now = std::chrono::steady_clock::now();
    if (now < reconnectAt_)
      return false;
    reconnectAt_ = now + kReconnect;
    typist_.forgetSpareKeys();
    auto opened = X11Connection::open(display_);
    connection_ = opened ? std::move(*opened) : nullptr;
    return connection_ != nullptr;
  }

  /// Turns whole notches into clicks and returns the rest.
  int click(int sum, uint8_t negative, uint8_t positive) {
    for (; std::abs(sum) >= kNotch; sum += sum > 0 ? -kNotch : kNotch) {
      const uint8_t button = sum > 0 ? positive : negative;
      connection_->fakeButton(button, true);
      connection_->fakeButton(button, false);
    }
    return sum;
  }

  static int pixel(uint16_t position, int sizePx) {
    return static_cast<int>(std::lround(position * (sizePx - 1) / 65535.0));
  }

  void bindSpareKeys(std::span<const KeySymbols> keys) {
    if (isReady())
      connection_->mapKeycodes(xKeycode(kFirstSpareKey), keys);
  }

  const std::string display_;
  std::unique_ptr<X11Connection> connection_;
  std::optional<X11Focus> focus_;
  std::chrono::steady_clock::time_point reconnectAt_{};
  Typist typist_{*this, [this](std::span<const KeySymbols> keys) { bindSpareKeys(keys); }};
  int wheelX_ = 0;
  int wheelY_ = 0;
};

}  // namespace

Result<std::unique_ptr<InputInjector>> openX11Injector(const std::string& display, bool focuses) {
  auto connection = X11Connection::open(display);
  if (!connection)
    return std::unexpected(connection.error());
  return std::make_unique<X11Injector>(display, std::move(*connection), focuses);
}

}  // namespace nestri
