// SPDX-License-Identifier: Apache-2.0
// The Wayland clipboard, through wlr-data-control, which needs no focused window. Compositors share it with Xwayland
// programs.

#include "input/clipboard_thread.h"
#include "pipe_text.h"
#include "wayland_connection.h"
#include "wayland_protocols.h"

#include <array>
#include <chrono>
#include <utility>

namespace nestri {
namespace {

constexpr const char* kPlain = "text/plain;charset=utf-8";
constexpr std::array kOffered{kPlain, "text/plain", "UTF8_STRING", "STRING", "TEXT"};
/// For a program that gives or takes the text.
constexpr std::chrono::seconds kTransfer{1};

template <typename... Arguments>
void marshal(wl_proxy* proxy, uint32_t request, Arguments... arguments) {
  wl_proxy_marshal_flags(proxy, request, nullptr, wl_proxy_get_version(proxy), 0, arguments...);
}

/// One connection: ends when the compositor does.
class WaylandSelection {
 public:
  WaylandSelection(WaylandConnection& connection, const Clipboard::OnCopied& onCopied)
      : connection_(connection), onCopied_(onCopied), seat_(connection.bind(wl_seat_interface, 1)),
        manager_(connection.bind(dataControlManagerInterface, 1)) {
    if (!isUsable())
      return;
    device_ =
        wl_proxy_marshal_flags(manager_, data_control::kGetDevice, &dataControlDeviceInterface, 1, 0, nullptr, seat_);
    static constexpr data_control::DeviceListener kListener{
        .dataOffer = [](void*, wl_proxy*, wl_proxy* offer) { wl_proxy_add_listener(offer, kOfferListener, nullptr); },
        .selection = [](void* self, wl_proxy*,
                        wl_proxy* offer) { static_cast<WaylandSelection*>(self)->onSelection(offer); },
        .finished = [](void*, wl_proxy*) {},
        .primarySelection = [](void*, wl_proxy*, wl_proxy*) {},
    };
    wl_proxy_add_listener(device_, listenerOf(kListener), this);
  }
  ~WaylandSelection() {
    leave(offer_, data_control::kDestroyOffer);
    leave(source_, data_control::kDestroySource);
    leave(device_, data_control::kDestroyDevice);
    for (wl_proxy* proxy : {manager_, seat_}) {
      if (proxy != nullptr)
        wl_proxy_destroy(proxy);
    }
  }
  WaylandSelection(const WaylandSelection&) = delete;
  WaylandSelection& operator=(const WaylandSelection&) = delete;

  [[nodiscard]] bool isUsable() const { return seat_ != nullptr && manager_ != nullptr; }

  void own(std::string text) {
    text_ = std::move(text);
    leave(source_, data_control::kDestroySource);
    source_ = wl_proxy_marshal_flags(manager_, data_control::kCreateSource, &dataControlSourceInterface, 1, 0, nullptr);
    static constexpr data_control::SourceListener kListener{
        .send = [](void* self, wl_proxy*, const char*,
                   int32_t file) { writeText(file, static_cast<WaylandSelection*>(self)->text_, kTransfer); },
        .cancelled =
            [](void* self, wl_proxy* source) {
              auto& selection = *static_cast<WaylandSelection*>(self);
              if (selection.source_ == source)
                selection.leave(selection.source_, data_control::kDestroySource);
            },
    };
    wl_proxy_add_listener(source_, listenerOf(kListener), this);
    for (const char* type : kOffered)
      marshal(source_, data_control::kOffer, type);
    marshal(device_, data_control::kSetSelection, source_);
    connection_.flush();
  }

  /// Reads what a program has copied since the last call.
  void receive() {
    wl_proxy* offer = std::exchange(wanted_, nullptr);
    std::array<int, 2> ends{};
    if (offer == nullptr || pipe2(ends.data(), O_CLOEXEC) != 0)
      return;
    marshal(offer, data_control::kReceive, kPlain, ends[1]);
    close(ends[1]);
    connection_.flush();
    std::string text = readText(ends[0], kMostClipboardBytes, kTransfer);
    if (!text.empty())
      onCopied_(std::move(text));
  }

 private:
  template <typename Listener>
  static void (**listenerOf(const Listener& listener))() {
    return reinterpret_cast<void (**)()>(const_cast<Listener*>(&listener));
  }

  static void leave(wl_proxy*& proxy, uint32_t request) {
    if (proxy != nullptr)
      destroyProxy(std::exchange(proxy, nullptr), request);
  }

  void onSelection(wl_proxy* offer) {
    leave(offer_, data_control::kDestroyOffer);
    offer_ = offer;
    // The compositor also offers us what is ours.
    wanted_ = source_ == nullptr ? offer : nullptr;
  }

  static void onOffered(void*, wl_proxy*, const char*) {}
  static constexpr data_control::OfferListener kOffers{.offer = &onOffered};
  static inline void (** const kOfferListener)() = listenerOf(kOffers);

  WaylandConnection& connection_;
  const Clipboard::OnCopied& onCopied_;
  wl_proxy* seat_;
  wl_proxy* manager_;
  wl_proxy* device_ = nullptr;
  wl_proxy* source_ = nullptr;
  wl_proxy* offer_ = nullptr;
  wl_proxy* wanted_ = nullptr;
  std::string text_;
};

class WaylandClipboard final : public ClipboardThread {
 public:
  WaylandClipboard(std::string display, OnCopied onCopied)
      : display_(std::move(display)), onCopied_(std::move(onCopied)) {
    start();
  }
  ~WaylandClipboard() override { stop(); }

 private:
  void serve() override {
    const auto connection = WaylandConnection::open(display_);
    if (!connection)
      return;
    WaylandSelection selection(**connection, onCopied_);
    while (selection.isUsable() && !closing() && (*connection)->dispatch(kForEver, wakeUp())) {
      selection.receive();
      if (auto text = takeText()) {
        selection.own(std::move(*text));
        given();
      }
    }
  }

  static constexpr std::chrono::hours kForEver{24};
  const std::string display_;
  const OnCopied onCopied_;
};

}  // namespace

std::unique_ptr<Clipboard> openWaylandClipboard(const std::string& display, Clipboard::OnCopied onCopied) {
  return std::make_unique<WaylandClipboard>(display, std::move(onCopied));
}

}  // namespace nestri
