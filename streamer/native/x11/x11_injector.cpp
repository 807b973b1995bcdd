// SPDX-License-Identifier: Apache-2.0

#include "x11_injector.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <optional>
#include <thread>
#include <vector>

#include "native/input/input_decoder.h"
#include "native/input/keymap.h"
#include "x11_connection.h"
#include "x11_focus.h"

namespace nestri {
namespace {

/// Time that programs get to read a key before it types something else.
constexpr std::chrono::milliseconds kReading{200};

/// The keysym of a character, or 0 where it types nothing (X11 protocol, appendix A: Latin-1 is the character itself,
/// Unicode has an offset).
uint32_t keysymOf(char32_t character) {
  switch (character) {
    case '\n':
    case '\r':
      return 0xFF0D;  // Return
    case '\t':
      return 0xFF09;  // Tab
    case '\b':
    case 0x7F:
      return 0xFF08;  // BackSpace
    default:
      break;
  }
  if (character < 0x20 || (character >= 0x80 && character < 0xA0))
    return 0;
  return character <= 0xFF ? character : 0x01000000U + character;
}

class X11Injector final : public InputInjector {
 public:
  X11Injector(std::string display, std::unique_ptr<X11Connection> connection, bool focuses)
      : display_(std::move(display)), connection_(std::move(connection)) {
    if (focuses)
      focus_.emplace(display_);
  }

  void key(uint16_t evdevCode, bool pressed) override {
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

  /// The new layout has replaced what the typing keys meant.
  void layout(const std::string& /*name*/) override { typingKeysyms_.clear(); }

  void text(std::string_view utf8) override {
    if (!isReady())
      return;
    std::vector<uint32_t> keysyms;
    while (const auto character = firstUtf8(utf8)) {
      utf8.remove_prefix(character->lengthBytes);
      if (const uint32_t keysym = keysymOf(character->value); keysym != 0)
        keysyms.push_back(keysym);
    }
    if (typingKeysyms_.empty() && connection_->lastKeycode() > kFirstTypingKeycode)
      typingKeysyms_.resize(connection_->lastKeycode() - kFirstTypingKeycode + 1U);
    for (size_t typed = 0; typed < keysyms.size() && !typingKeysyms_.empty();)
      typed += typeSome(std::span(keysyms).subspan(typed));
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
    typingKeysyms_.clear();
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

  /// Types as many characters as can be mapped at once, and returns how many. All in one change, because window
  /// managers and toolkits take long to read the map anew. They read it after the key event, so that a key must not get
  /// its next meaning soon after it was used: half of them change at a time, in turn.
  size_t typeSome(std::span<const uint32_t> keysyms) {
    const size_t half = typingKeysyms_.size() / 2;
    const std::span changing(typingKeysyms_.begin() + static_cast<ptrdiff_t>(isSecondHalf_ ? half : 0), half);
    const std::span staying(typingKeysyms_.begin() + static_cast<ptrdiff_t>(isSecondHalf_ ? 0 : half), half);
    const auto keycodeOf = [&](const auto& found) {
      return static_cast<uint8_t>(kFirstTypingKeycode + (&*found - typingKeysyms_.data()));
    };
    std::vector<uint8_t> keycodes;
    size_t changed = 0;
    for (const uint32_t keysym : keysyms) {
      if (const auto kept = std::ranges::find(staying, keysym); kept != staying.end()) {
        keycodes.push_back(keycodeOf(kept));
        continue;
      }
      const auto fresh = changing.first(changed);
      if (std::ranges::find(fresh, keysym) == fresh.end()) {
        if (changed == half)
          break;
        changing[changed++] = keysym;
      }
      keycodes.push_back(keycodeOf(std::ranges::find(changing, keysym)));
    }
    if (changed > 0) {
      waitForReaders();
      connection_->mapKeycodes(keycodeOf(changing.begin()), changing.first(changed));
      isSecondHalf_ = !isSecondHalf_;
    }
    for (const uint8_t keycode : keycodes) {
      connection_->fakeKey(keycode, true);
      connection_->fakeKey(keycode, false);
    }
    return keycodes.size();
  }

  /// Only texts of many different characters come here twice in so short a time.
  void waitForReaders() {
    const auto now = std::chrono::steady_clock::now();
    if (now < changedAt_[0] + kReading)
      std::this_thread::sleep_until(changedAt_[0] + kReading);
    changedAt_ = {changedAt_[1], std::chrono::steady_clock::now()};
  }

  const std::string display_;
  std::unique_ptr<X11Connection> connection_;
  std::optional<X11Focus> focus_;
  std::chrono::steady_clock::time_point reconnectAt_{};
  /// What the keycodes from kFirstTypingKeycode on type.
  std::vector<uint32_t> typingKeysyms_;
  /// Which half changes next, and when the last two changes were, the older one first.
  bool isSecondHalf_ = false;
  std::array<std::chrono::steady_clock::time_point, 2> changedAt_{};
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
