// SPDX-License-Identifier: Apache-2.0
// Handles keyboard, mouse and touch events: game input goes to the room, shortcuts go to TypeScript. Runs on the window
// thread.
#pragma once

#include "input/fingers.h"
#include "native/receive/events.h"
#include "screen.h"

namespace nestri::view {

/// What the player may do, and wants.
struct InputRules {
  std::string viewer;
  bool isSeated = false;
  bool hasKeys = false;
  /// The mouse tells movements, as games want it, and not places.
  bool isRelative = true;
  bool sharesClipboard = false;
  bool hasMicrophone = false;
  /// The room takes the size of its player's window.
  bool reportsScreen = false;
  /// Names of shortcuts, by the letter that is pressed with Ctrl and the left Alt.
  std::map<SDL_Keycode, std::string> shortcuts;
};

class Controls {
 public:
  Controls(Screen& screen, InputSender& sender, Events events)
      : screen_(screen), sender_(sender), events_(std::move(events)), fingers_(sender) {}

  void setRules(InputRules rules);
  [[nodiscard]] const InputRules& rules() const { return rules_; }
  void handle(const SDL_Event& event);
  /// As InputSender::tick.
  int tick(int64_t nowMs);

 private:
  /// Takes mouse and the system's keys for the game, or gives them back.
  void capture(bool wanted);
  void onKey(const SDL_KeyboardEvent& event);
  bool isShortcut(const SDL_Keysym& key);
  void onButton(const SDL_MouseButtonEvent& event);
  void onFinger(const SDL_TouchFingerEvent& event);
  void pointAt(int x, int y);
  void paste();

  Screen& screen_;
  InputSender& sender_;
  const Events events_;
  Fingers fingers_;
  InputRules rules_;
  bool isCaptured_ = false;
};

}  // namespace nestri::view
