// SPDX-License-Identifier: Apache-2.0
#include "controls.h"

#include "input/keys.h"
#include "native/base/monotonic.h"

namespace nestri::view {

void Controls::setRules(InputRules rules) {
  const InputRules before = std::exchange(rules_, std::move(rules));
  if (rules_.isSeated != before.isSeated || rules_.hasKeys != before.hasKeys)
    sender_.resetState();
  if (!rules_.hasKeys)
    sender_.releaseAll();
  capture(isCaptured_ || (!before.hasKeys && screen_.isFullscreen()));
}

void Controls::capture(bool wanted) {
  const bool was = std::exchange(isCaptured_, wanted && rules_.hasKeys);
  SDL_SetWindowKeyboardGrab(screen_.window(), isCaptured_ ? SDL_TRUE : SDL_FALSE);
  SDL_SetRelativeMouseMode(isCaptured_ && rules_.isRelative ? SDL_TRUE : SDL_FALSE);
  // The room's pointer is in the picture.
  SDL_ShowCursor(isCaptured_ ? SDL_DISABLE : SDL_ENABLE);
  if (isCaptured_ && !was)
    events_("captured", "");
}

void Controls::handle(const SDL_Event& event) {
  if (event.type == SDL_KEYDOWN || event.type == SDL_KEYUP)
    return onKey(event.key);
  if (event.type == SDL_WINDOWEVENT && event.window.event == SDL_WINDOWEVENT_FOCUS_LOST)
    return sender_.releaseAll();
  // Whoever holds the seat by now: a finger that is not seen to leave would stay for ever.
  if (event.type == SDL_FINGERUP)
    return fingers_.up(event.tfinger.fingerId, monotonicMs());
  if (!rules_.hasKeys)
    return;
  switch (event.type) {
    case SDL_MOUSEMOTION:
      if (isCaptured_ && rules_.isRelative)
        sender_.moveBy(event.motion.xrel, event.motion.yrel);
      return pointAt(event.motion.x, event.motion.y);
    case SDL_MOUSEBUTTONDOWN:
    case SDL_MOUSEBUTTONUP:
      return onButton(event.button);
    case SDL_MOUSEWHEEL:
      return sender_.wheel(120 * event.wheel.preciseX, -120 * event.wheel.preciseY);
    case SDL_FINGERDOWN:
    case SDL_FINGERMOTION:
      return onFinger(event.tfinger);
  }
}

int Controls::tick(int64_t nowMs) {
  if (rules_.reportsScreen)
    sender_.screen(screen_.size().x, screen_.size().y, nowMs);
  const int fingersMs = fingers_.tick(nowMs);
  return std::min(fingersMs, sender_.tick(nowMs));
}

void Controls::onKey(const SDL_KeyboardEvent& event) {
  const SDL_Keysym& key = event.keysym;
  const bool isDown = event.state == SDL_PRESSED;
  // The room repeats keys by itself.
  if (event.repeat != 0 || (isDown && isShortcut(key)) || !rules_.hasKeys)
    return;
  const uint16_t code = evdevOf(key.scancode);
  if (isDown && code != KEY_CAPSLOCK && code != KEY_NUMLOCK)
    sender_.locks(key.mod & KMOD_CAPS, key.mod & KMOD_NUM);
  if (isDown && (((key.mod & KMOD_CTRL) && letterOf(key) == 'v') || ((key.mod & KMOD_SHIFT) && code == KEY_INSERT)))
    paste();
  sender_.press(code, isDown);
}

bool Controls::isShortcut(const SDL_Keysym& key) {
  const auto found = rules_.shortcuts.find(letterOf(key));
  if (!(key.mod & KMOD_CTRL) || !(key.mod & KMOD_LALT) || found == rules_.shortcuts.end())
    return false;
  sender_.releaseAll();
  // Here, so that it works whatever else hangs.
  if (found->second == "let-go")
    capture(false);
  events_("shortcut", found->second);
  return true;
}

void Controls::paste() {
  if (!rules_.sharesClipboard)
    return;
  // MAX_CLIPBOARD_BYTES of packages/protocol/src/messages/clipboard.ts.
  constexpr size_t mostBytes = 131'072;
  const CPtr<char, &SDL_free> text(SDL_GetClipboardText());
  if (std::string_view(text.get()).size() > mostBytes)
    events_("paste-too-long", "");
  else
    sender_.clipboard(text.get());
}

void Controls::onButton(const SDL_MouseButtonEvent& event) {
  constexpr uint16_t codes[] = {0, BTN_LEFT, BTN_MIDDLE, BTN_RIGHT, BTN_SIDE, BTN_EXTRA, BTN_FORWARD, BTN_BACK};
  const bool isDown = event.state == SDL_PRESSED;
  if (isDown && !isCaptured_) {
    capture(true);
    // The click that takes the mouse fires no shot.
    if (rules_.isRelative)
      return;
  }
  pointAt(event.x, event.y);
  if (event.button < std::size(codes))
    sender_.press(codes[event.button], isDown);
}

void Controls::pointAt(int x, int y) {
  if (rules_.isRelative)
    return;
  SDL_Point size;
  SDL_GetWindowSize(screen_.window(), &size.x, &size.y);
  const auto [atX, atY] = screen_.inFrame((x + .5) / size.x, (y + .5) / size.y);
  sender_.moveTo(atX, atY);
}

void Controls::onFinger(const SDL_TouchFingerEvent& event) {
  if (SDL_GetTouchDeviceType(event.touchId) != SDL_TOUCH_DEVICE_DIRECT)
    return;
  const auto [x, y] = screen_.inFrame(event.x, event.y);
  if (event.type == SDL_FINGERDOWN)
    fingers_.down(event.fingerId, x, y, monotonicMs());
  else
    fingers_.move(event.fingerId, x, y);
}

}  // namespace nestri::view
