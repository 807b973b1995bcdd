// SPDX-License-Identifier: Apache-2.0
#include "input_sender.h"

#include "native/input/keymap.h"

#include <algorithm>
#include <cmath>

namespace nestri {
namespace {

/// Faster than any frame, slower than a mouse of 8 kHz.
constexpr int kMotionMs = 4;
constexpr int kSettledMs = 30;
/// The room lets go of everything when it hears nothing.
constexpr int kHeldMs = 250;
/// A new runner, or one whose first player has left, learns the window's size within this time.
constexpr int kScreenMs = 1000;

std::string littleEndian(int bytesEach, const auto& values) {
  std::string bytes;
  for (const auto value : values) {
    for (int i = 0; i < bytesEach; ++i)
      bytes += static_cast<char>(static_cast<uint64_t>(value) >> (8 * i));
  }
  return bytes;
}

int64_t fit16(auto value) {
  return std::clamp<int64_t>(static_cast<int64_t>(value), INT16_MIN, INT16_MAX);
}

}  // namespace

bool InputSender::send(Channel channel, InputType type, int small, size_t large, std::string_view body) {
  std::string bytes{static_cast<char>(type), static_cast<char>(small)};
  bytes.append(littleEndian(2, std::array{large})).append(littleEndian(4, std::array{seq_ + 1})).append(body);
  const bool isSent = send_(channel, {reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size()});
  seq_ += isSent ? 1 : 0;
  return isSent;
}

void InputSender::press(uint16_t code, bool isDown) {
  if (code == 0 || isDown == held_.contains(code) || (isDown && held_.size() >= kMaxHeldCodes))
    return;
  settle();
  const bool isSent = send(Channel::input, isKeyCode(code) ? InputType::key : InputType::button, isDown, code);
  if (isDown && isSent)
    held_.insert(code);
  else
    held_.erase(code);
  if (code == KEY_CAPSLOCK || code == KEY_NUMLOCK)
    locks_.reset();
}

void InputSender::locks(bool caps, bool num) {
  const int bits = (caps ? 1 : 0) + (num ? 2 : 0);
  if (locks_ != bits && send(Channel::input, InputType::locks, bits, 0))
    locks_ = bits;
}

void InputSender::wheel(double x, double y) {
  const Point whole{fit16(wheel_[0] + x), fit16(wheel_[1] + y)};
  wheel_ = {std::fmod(wheel_[0] + x, 1), std::fmod(wheel_[1] + y, 1)};
  if (whole == Point{})
    return;
  settle();
  send(Channel::input, InputType::wheel, 0, 0, littleEndian(2, whole));
}

void InputSender::moveBy(int dx, int dy) {
  if (place_)
    settle();
  place_.reset();
  movement_ = {fit16(movement_[0] + dx), fit16(movement_[1] + dy)};
  hasMoved_ = isUnsettled_ = true;
}

void InputSender::moveTo(double x, double y) {
  place_ = {std::lround(65535 * std::clamp(x, 0., 1.)), std::lround(65535 * std::clamp(y, 0., 1.))};
  movement_ = {};
  total_.reset();
  hasMoved_ = isUnsettled_ = true;
}

void InputSender::flushPointer(Channel channel) {
  if (place_) {
    hasMoved_ = !send(channel, InputType::absolute, 0, 0, littleEndian(2, *place_));
    return;
  }
  if (!total_ && send(Channel::input, InputType::total, 0, 0, littleEndian(4, Point{})))
    total_ = Point{};
  if (!total_ || !hasMoved_ || !send(channel, InputType::relative, 0, 0, littleEndian(2, movement_)))
    return;
  total_ = {(*total_)[0] + movement_[0], (*total_)[1] + movement_[1]};
  movement_ = {};
  hasMoved_ = false;
}

void InputSender::settle() {
  if (!isUnsettled_)
    return;
  flushPointer(Channel::input);
  isUnsettled_ = hasMoved_ || (total_ && !send(Channel::input, InputType::total, 0, 0, littleEndian(4, *total_)));
}

bool InputSender::sendGamepad(Channel channel, uint8_t index, const GamepadState& state) {
  return send(channel, InputType::gamepad, index, state.buttons,
              littleEndian(2, state.sticks) + littleEndian(1, state.triggers));
}

void InputSender::gamepad(uint8_t index, const GamepadState& state) {
  Gamepad& known = gamepads_[index];
  // A short press must not be summed up with its release.
  known.hasMoved = known.state.buttons == state.buttons || !sendGamepad(Channel::input, index, state);
  known.state = state;
  known.repeatAtMs = std::min(known.repeatAtMs, heldAtMs_);
}

void InputSender::unplug(uint8_t index) {
  gamepads_.erase(index);
  send(Channel::input, InputType::unplug, index, 0);
}

void InputSender::text(std::string_view text) {
  send(Channel::input, InputType::text, 0, text.size(), text);
}

void InputSender::clipboard(std::string_view text) {
  while (!text.empty()) {
    size_t length = std::min(text.size(), kMaxTextBytes);
    // Between two characters.
    while (length > 1 && length < text.size() && (text[length] & 0xC0) == 0x80)
      --length;
    if (!send(Channel::input, InputType::clipboard, length < text.size(), length, text.substr(0, length)))
      return;
    text.remove_prefix(length);
  }
}

void InputSender::voice(std::string_view packet) {
  send(Channel::motion, InputType::voice, 0, packet.size(), packet);
}

void InputSender::screen(int widthPx, int heightPx, int64_t nowMs) {
  const Point size{std::min(widthPx, UINT16_MAX), std::min(heightPx, UINT16_MAX)};
  if ((size == screen_ && nowMs < screenAtMs_) || !send(Channel::input, InputType::screen, 0, 0, littleEndian(2, size)))
    return;
  screen_ = size;
  screenAtMs_ = nowMs + kScreenMs;
}

void InputSender::releaseAll() {
  while (!held_.empty())
    press(*held_.begin(), false);
  locks_.reset();
}

void InputSender::resetState() {
  locks_.reset();
  total_.reset();
  movement_ = {};
  hasMoved_ = false;
  isUnsettled_ = place_.has_value();
  for (auto& [index, known] : gamepads_)
    known.repeatAtMs = 0;
}

int InputSender::tick(int64_t nowMs) {
  const bool mayMove = nowMs >= motionAtMs_;
  if (hasMoved_ && mayMove) {
    flushPointer(Channel::motion);
    motionAtMs_ = nowMs + (hasMoved_ ? kSettledMs : kMotionMs);
  }
  if (nowMs >= heldAtMs_) {
    heldAtMs_ = nowMs + kHeldMs;
    if (!held_.empty())
      send(Channel::input, InputType::held, static_cast<int>(held_.size()), 0, littleEndian(2, held_));
  }
  int64_t nextMs = hasMoved_ ? motionAtMs_ : heldAtMs_;
  for (auto& [index, known] : gamepads_) {
    if (known.hasMoved && mayMove) {
      sendGamepad(Channel::motion, index, known.state);
      known = {known.state, false, nowMs + kSettledMs};
      motionAtMs_ = nowMs + kMotionMs;
    } else if (nowMs >= known.repeatAtMs) {
      const bool rests = sendGamepad(Channel::input, index, known.state) && known.state == GamepadState{};
      known.repeatAtMs = rests ? INT64_MAX : nowMs + kHeldMs;
    }
    nextMs = std::min(nextMs, known.hasMoved ? motionAtMs_ : known.repeatAtMs);
  }
  return static_cast<int>(nextMs - nowMs);
}

}  // namespace nestri
