// SPDX-License-Identifier: Apache-2.0
// The regions of the extension XFIXES clip the painting.
#include "x11_repaint.h"

#include "x11_requests.h"

#include <algorithm>

namespace nestri {
namespace {

xcb_extension_t regionsExtension{"XFIXES", 0};

constexpr uint8_t kCreateRegion = 5;
constexpr uint8_t kDestroyRegion = 10;
constexpr uint8_t kBgrxDepth = 24;
/// Every server takes a request of 256 KiB.
constexpr int kRequestPixels = 60'000;

struct RegionRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode;
  uint16_t length = 0;
  uint32_t region;
};

struct InvertRegionRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 16;
  uint16_t length = 0;
  uint32_t source;
  xcb_rectangle_t bounds;
  uint32_t destination;
};
static_assert(sizeof(InvertRegionRequest) == 20);

struct SetClipRegionRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 20;
  uint16_t length = 0;
  uint32_t context;
  uint32_t region;
  int16_t x = 0;
  int16_t y = 0;
};
static_assert(sizeof(SetClipRegionRequest) == 16);

void clipToUndrawn(xcb_connection_t* connection, xcb_gcontext_t context, X11Damage& damage) {
  const uint32_t region = xcb_generate_id(connection);
  RegionRequest create{.minorOpcode = kCreateRegion, .region = region};
  sendRequest(connection, regionsExtension, create, true);
  damage.endRecord(region);
  InvertRegionRequest invert{.source = region, .bounds = {0, 0, INT16_MAX, INT16_MAX}, .destination = region};
  sendRequest(connection, regionsExtension, invert, true);
  SetClipRegionRequest clip{.context = context, .region = region};
  sendRequest(connection, regionsExtension, clip, true);
  RegionRequest destroy{.minorOpcode = kDestroyRegion, .region = region};
  sendRequest(connection, regionsExtension, destroy, true);
}

}  // namespace

void paintUndrawn(xcb_connection_t* connection, xcb_window_t root, X11Damage& damage, const Viewport& area,
                  std::span<const uint32_t> pixels) {
  const xcb_gcontext_t context = xcb_generate_id(connection);
  const uint32_t overWindows = XCB_SUBWINDOW_MODE_INCLUDE_INFERIORS;
  xcb_create_gc(connection, context, root, XCB_GC_SUBWINDOW_MODE, &overWindows);
  clipToUndrawn(connection, context, damage);
  const auto [widthPx, heightPx] = area.size;
  const int bandPx = kRequestPixels / widthPx;
  for (int y = 0; y < heightPx; y += bandPx) {
    const int rows = std::min(bandPx, heightPx - y);
    const auto band = pixels.subspan(static_cast<size_t>(y) * widthPx, static_cast<size_t>(rows) * widthPx);
    xcb_put_image(connection, XCB_IMAGE_FORMAT_Z_PIXMAP, root, context, static_cast<uint16_t>(widthPx),
                  static_cast<uint16_t>(rows), static_cast<int16_t>(area.x), static_cast<int16_t>(area.y + y), 0,
                  kBgrxDepth, static_cast<uint32_t>(band.size_bytes()), reinterpret_cast<const uint8_t*>(band.data()));
  }
  xcb_free_gc(connection, context);
}

}  // namespace nestri
