// SPDX-License-Identifier: Apache-2.0
// The text clipboard of a room's desktop. Each implementation has its own thread and connection, and reconnects when
// the desktop restarts.
#pragma once

#include "native/base/error.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

namespace nestri {

/// Longest text that is taken in or given out, in bytes of UTF-8 (MAX_CLIPBOARD_BYTES of
/// packages/protocol/src/messages/clipboard.ts).
inline constexpr size_t kMostClipboardBytes = 128 * 1024;

class Clipboard {
 public:
  /// A program in the room has copied text. Called by the clipboard's thread.
  using OnCopied = std::function<void(std::string text)>;

  virtual ~Clipboard() = default;
  /// Programs find `text` from now on. Waits until they do, but not for long: the keys that paste it come next.
  virtual void set(std::string text) = 0;
};

/// `display` as for openX11Injector and openWaylandInjector.
std::unique_ptr<Clipboard> openX11Clipboard(const std::string& display, Clipboard::OnCopied onCopied);
std::unique_ptr<Clipboard> openWaylandClipboard(const std::string& display, Clipboard::OnCopied onCopied);

}  // namespace nestri
