// SPDX-License-Identifier: Apache-2.0
#include "pattern_window.h"

#include <array>
#include <cstring>
#include <utility>

namespace nestri {
namespace {

/// The start of version 1 of wlr-layer-shell. A request's opcode is its position.
namespace layer_shell {

enum Request : uint32_t { kGetLayerSurface = 0, kSetAnchor = 1, kAckConfigure = 6 };
constexpr uint32_t kOverlayLayer = 3;
constexpr uint32_t kAllEdges = 15;

/// libwayland checks the types of objects only in messages that it receives.
std::array<const wl_interface*, 5> untyped{};
const std::array<wl_message, 7> kSurfaceRequests{{
    {"set_size", "uu", untyped.data()},
    {"set_anchor", "u", untyped.data()},
    {"set_exclusive_zone", "i", untyped.data()},
    {"set_margin", "iiii", untyped.data()},
    {"set_keyboard_interactivity", "u", untyped.data()},
    {"get_popup", "o", untyped.data()},
    {"ack_configure", "u", untyped.data()},
}};
const std::array<wl_message, 2> kSurfaceEvents{{{"configure", "uuu", untyped.data()}, {"closed", "", untyped.data()}}};
const wl_interface kSurface{"zwlr_layer_surface_v1", 1,
                            kSurfaceRequests.size(), kSurfaceRequests.data(),
                            kSurfaceEvents.size(),   kSurfaceEvents.data()};
const wl_message kShellRequest{"get_layer_surface", "no?ous", untyped.data()};
const wl_interface kShell{"zwlr_layer_shell_v1", 1, 1, &kShellRequest, 0, nullptr};

struct Listener {
  void (*configure)(void*, wl_proxy*, uint32_t serial, uint32_t widthPx, uint32_t heightPx);
  void (*closed)(void*, wl_proxy*);
};
Listener keepsSize{
    .configure =
        [](void* size, wl_proxy* layer, uint32_t serial, uint32_t widthPx, uint32_t heightPx) {
          *static_cast<FrameSize*>(size) = {static_cast<int32_t>(widthPx), static_cast<int32_t>(heightPx)};
          wl_proxy_marshal_flags(layer, kAckConfigure, nullptr, 1, 0, serial);
        },
    .closed = [](void*, wl_proxy*) {},
};

}  // namespace layer_shell

}  // namespace

Result<std::unique_ptr<PatternWindow>> PatternWindow::open(const std::string& display, FrameSize size) {
  auto connection = WaylandConnection::open(display);
  if (!connection)
    return std::unexpected(connection.error());
  std::unique_ptr<PatternWindow> window(new PatternWindow(std::move(*connection)));
  if (auto created = window->create(); !created)
    return std::unexpected(created.error());
  if (window->size_ != size) {
    return fail("ERR_SOURCE", "the compositor's output has the unexpected size " +
                                  std::to_string(window->size_.widthPx) + "x" + std::to_string(window->size_.heightPx));
  }
  return window;
}

Result<void> PatternWindow::create() {
  shm_ = connection_->bind(wl_shm_interface, 1);
  compositor_ = connection_->bind(wl_compositor_interface, 1);
  shell_ = connection_->bind(layer_shell::kShell, 1);
  if (shm_ == nullptr || compositor_ == nullptr || shell_ == nullptr)
    return fail("ERR_SOURCE", "the compositor lacks wlr-layer-shell");
  surface_ = wl_compositor_create_surface(reinterpret_cast<wl_compositor*>(compositor_));
  layer_ = wl_proxy_marshal_flags(shell_, layer_shell::kGetLayerSurface, &layer_shell::kSurface, 1, 0, nullptr,
                                  surface_, nullptr, layer_shell::kOverlayLayer, "nestri-trial");
  wl_proxy_add_listener(layer_, reinterpret_cast<void (**)(void)>(&layer_shell::keepsSize), &size_);
  wl_proxy_marshal_flags(layer_, layer_shell::kSetAnchor, nullptr, 1, 0, layer_shell::kAllEdges);
  wl_surface_commit(surface_);
  return roundtrip();
}

PatternWindow::~PatternWindow() {
  canvas_.reset();
  for (wl_proxy* proxy : {layer_, reinterpret_cast<wl_proxy*>(surface_), shell_, compositor_, shm_}) {
    if (proxy != nullptr)
      wl_proxy_destroy(proxy);
  }
}

Result<void> PatternWindow::show(const std::vector<uint32_t>& pixels) {
  const auto widthPx = static_cast<uint32_t>(size_.widthPx);
  auto canvas = WaylandCanvas::inMemory(reinterpret_cast<wl_shm*>(shm_),
                                        {WL_SHM_FORMAT_XRGB8888, widthPx, static_cast<uint32_t>(size_.heightPx),
                                         widthPx * static_cast<uint32_t>(sizeof(uint32_t))});
  if (!canvas)
    return fail("ERR_SOURCE", "there is no memory for the pattern");
  std::memcpy(const_cast<uint8_t*>(canvas->pixels().first), pixels.data(), pixels.size() * sizeof(uint32_t));
  // The compositor may read the previous one until it has taken this one.
  const auto previous = std::exchange(canvas_, std::move(canvas));
  redraw();
  return roundtrip();
}

void PatternWindow::redraw() {
  wl_surface_attach(surface_, canvas_->buffer(), 0, 0);
  wl_surface_damage(surface_, 0, 0, size_.widthPx, size_.heightPx);
  wl_surface_commit(surface_);
  connection_->flush();
}

Result<void> PatternWindow::roundtrip() {
  if (wl_display_roundtrip(connection_->display()) < 0)
    return fail("ERR_SOURCE", "the compositor has ended");
  return {};
}

}  // namespace nestri
