// SPDX-License-Identifier: Apache-2.0
// The X11 CLIPBOARD selection (ICCCM §2). We own it while it holds a player's text, and read it when a program takes
// ownership.

#include "input/clipboard_thread.h"
#include "x11_requests.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <span>
#include <string_view>
#include <utility>

namespace nestri {
namespace {

xcb_extension_t xfixesExtension{"XFIXES", 0};

/// XFixesSelectSelectionInput.
struct SelectSelectionRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 2;
  uint16_t length = 0;
  uint32_t window = 0;
  uint32_t selection = 0;
  uint32_t events = 1;  // it has a new owner
};
struct SelectionOwnerEvent {
  uint8_t type;
  uint8_t subtype;
  uint16_t sequence;
  uint32_t window;
  uint32_t owner;
};

/// One connection: ends when the server does.
class X11Selection {
 public:
  X11Selection(xcb_connection_t* connection, const Clipboard::OnCopied& onCopied)
      : connection_(connection), onCopied_(onCopied) {
    if (!isAlive())
      return;
    const xcb_screen_t* screen = screenOf(connection_, 0);
    window_ = xcb_generate_id(connection_);
    const uint32_t events = XCB_EVENT_MASK_PROPERTY_CHANGE;
    xcb_create_window(connection_, 0, window_, screen->root, 0, 0, 1, 1, 0, XCB_WINDOW_CLASS_INPUT_ONLY,
                      XCB_COPY_FROM_PARENT, XCB_CW_EVENT_MASK, &events);
    for (size_t i = 0; i < kNames.size(); ++i)
      atoms_[i] = atomOf(connection_, kNames[i]);
    const auto* xfixes = openExtension(connection_, xfixesExtension, 1, 0);
    if (xfixes == nullptr)
      return;
    ownerEvent_ = xfixes->first_event;
    SelectSelectionRequest select;
    select.window = window_;
    select.selection = atoms_[kClipboard];
    sendRequest(connection_, xfixesExtension, select, true);
    xcb_flush(connection_);
  }
  ~X11Selection() { xcb_disconnect(connection_); }
  X11Selection(const X11Selection&) = delete;
  X11Selection& operator=(const X11Selection&) = delete;

  [[nodiscard]] bool isAlive() const { return xcb_connection_has_error(connection_) == 0; }

  /// Returns when other programs see that it is ours.
  void own(std::string text) {
    text_ = std::move(text);
    xcb_set_selection_owner(connection_, window_, atoms_[kClipboard], XCB_CURRENT_TIME);
    const auto asked = xcb_get_selection_owner(connection_, atoms_[kClipboard]);
    const MallocPtr<xcb_get_selection_owner_reply_t> seen(xcb_get_selection_owner_reply(connection_, asked, nullptr));
  }

  void handleEvents() {
    while (const MallocPtr<xcb_generic_event_t> event{xcb_poll_for_event(connection_)})
      handle(*event);
    xcb_flush(connection_);
  }

 private:
  enum Atom : uint8_t { kClipboard, kUtf8, kPlain, kTargets, kIncremental, kProperty, kText };
  static constexpr std::array<const char*, 7> kNames{
      "CLIPBOARD", "UTF8_STRING", "text/plain;charset=utf-8", "TARGETS", "INCR", "NESTRI_CLIPBOARD", "TEXT"};

  void handle(const xcb_generic_event_t& event) {
    const int type = event.response_type & 0x7F;
    if (type == XCB_SELECTION_REQUEST) {
      answer(reinterpret_cast<const xcb_selection_request_event_t&>(event));
    } else if (type == XCB_SELECTION_NOTIFY) {
      receive(reinterpret_cast<const xcb_selection_notify_event_t&>(event));
    } else if (type == XCB_PROPERTY_NOTIFY) {
      const auto& change = reinterpret_cast<const xcb_property_notify_event_t&>(event);
      if (isIncremental_ && change.atom == atoms_[kProperty] && change.state == XCB_PROPERTY_NEW_VALUE)
        receivePart();
    } else if (ownerEvent_ != 0 && type == ownerEvent_) {
      const uint32_t owner = reinterpret_cast<const SelectionOwnerEvent&>(event).owner;
      if (owner != window_ && owner != 0)
        request(atoms_[kUtf8]);
    }
  }

  /// Asks the program that has the selection for its text.
  void request(xcb_atom_t target) {
    isIncremental_ = false;
    xcb_convert_selection(connection_, window_, atoms_[kClipboard], target, atoms_[kProperty], XCB_CURRENT_TIME);
  }

  void receive(const xcb_selection_notify_event_t& notice) {
    if (notice.property == 0) {
      // Programs from before Unicode have only Latin-1.
      if (notice.target == atoms_[kUtf8])
        request(XCB_ATOM_STRING);
      return;
    }
    const auto value = takeProperty();
    if (!value)
      return;
    received_.clear();
    isIncremental_ = value->type == atoms_[kIncremental];
    if (isIncremental_)
      return;
    append(*value);
    onCopied_(notice.target == XCB_ATOM_STRING ? fromLatin1(received_) : received_);
  }

  void receivePart() {
    const auto value = takeProperty();
    if (value && value->value_len > 0) {
      append(*value);
      return;
    }
    isIncremental_ = false;
    onCopied_(received_);
  }

  MallocPtr<xcb_get_property_reply_t> takeProperty() const {
    const auto asked = xcb_get_property(connection_, 1, window_, atoms_[kProperty], XCB_GET_PROPERTY_TYPE_ANY, 0,
                                        kMostClipboardBytes / 4 + 1);
    return MallocPtr<xcb_get_property_reply_t>(xcb_get_property_reply(connection_, asked, nullptr));
  }

  void append(const xcb_get_property_reply_t& value) {
    const auto* bytes = static_cast<const char*>(xcb_get_property_value(&value));
    const auto length = static_cast<size_t>(xcb_get_property_value_length(&value));
    // One byte more than may be given out tells that it is too long.
    received_.append(bytes, std::min(length, kMostClipboardBytes + 1 - received_.size()));
  }

  static std::string fromLatin1(std::string_view text) {
    std::string utf8;
    for (const char character : text) {
      const auto code = static_cast<uint8_t>(character);
      if (code < 0x80) {
        utf8 += character;
      } else {
        utf8 += static_cast<char>(0xC0 | code >> 6);
        utf8 += static_cast<char>(0x80 | (code & 0x3F));
      }
    }
    return utf8;
  }

  /// A program wants the text that we hold.
  void answer(const xcb_selection_request_event_t& request) {
    const xcb_atom_t property = request.property == 0 ? request.target : request.property;
    const std::array texts{atoms_[kUtf8], atoms_[kPlain], atoms_[kText], xcb_atom_t{XCB_ATOM_STRING}};
    bool isAnswered = true;
    if (request.target == atoms_[kTargets]) {
      const std::array<xcb_atom_t, 5> targets{atoms_[kTargets], texts[0], texts[1], texts[2], texts[3]};
      xcb_change_property(connection_, XCB_PROP_MODE_REPLACE, request.requestor, property, XCB_ATOM_ATOM, 32,
                          targets.size(), targets.data());
    } else if (std::ranges::find(texts, request.target) != texts.end()) {
      const xcb_atom_t type = request.target == atoms_[kText] ? atoms_[kUtf8] : request.target;
      xcb_change_property(connection_, XCB_PROP_MODE_REPLACE, request.requestor, property, type, 8,
                          static_cast<uint32_t>(text_.size()), text_.data());
    } else {
      isAnswered = false;
    }
    // Sent events have 32 bytes, this one has fewer.
    alignas(xcb_selection_notify_event_t) std::array<char, 32> bytes{};
    auto& notice = *reinterpret_cast<xcb_selection_notify_event_t*>(bytes.data());
    notice.response_type = XCB_SELECTION_NOTIFY;
    notice.time = request.time;
    notice.requestor = request.requestor;
    notice.selection = request.selection;
    notice.target = request.target;
    notice.property = isAnswered ? property : 0;
    xcb_send_event(connection_, 0, request.requestor, 0, bytes.data());
  }

  xcb_connection_t* const connection_;
  const Clipboard::OnCopied& onCopied_;
  xcb_window_t window_ = 0;
  std::array<xcb_atom_t, kNames.size()> atoms_{};
  /// Number of the event that tells of a new owner; 0 = the server tells of none.
  int ownerEvent_ = 0;
  std::string text_;
  std::string received_;
  /// The owner sends a long text in parts.
  bool isIncremental_ = false;
};

class X11Clipboard final : public ClipboardThread {
 public:
  X11Clipboard(std::string display, OnCopied onCopied) : display_(std::move(display)), onCopied_(std::move(onCopied)) {
    start();
  }
  ~X11Clipboard() override { stop(); }

 private:
  void serve() override {
    xcb_connection_t* connection = connectToDisplay(display_);
    const int server = xcb_get_file_descriptor(connection);
    socket.use(server);
    X11Selection selection(connection, onCopied_);
    while (selection.isAlive() && !closing()) {
      std::array<pollfd, 2> sockets{{{server, POLLIN, 0}, {wakeUp(), POLLIN, 0}}};
      // Events may have come with an answer.
      selection.handleEvents();
      poll(sockets.data(), sockets.size(), -1);
      if (auto text = takeText()) {
        selection.own(std::move(*text));
        given();
      }
      selection.handleEvents();
    }
    socket.use(-1);
  }

  const std::string display_;
  const OnCopied onCopied_;
};

}  // namespace

std::unique_ptr<Clipboard> openX11Clipboard(const std::string& display, Clipboard::OnCopied onCopied) {
  return std::make_unique<X11Clipboard>(display, std::move(onCopied));
}

}  // namespace nestri
