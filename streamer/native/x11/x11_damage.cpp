// SPDX-License-Identifier: Apache-2.0
// The requests and the event of the extension DAMAGE.
#include "x11_damage.h"

#include "x11_requests.h"

namespace nestri {
namespace {

xcb_extension_t damageExtension{"DAMAGE", 0};

/// Levels of DAMAGE: an event for each rectangle that is drawn, or one when something is drawn after a subtraction.
constexpr uint8_t kEachRectangle = 0;
constexpr uint8_t kOnce = 3;
/// A program may draw rectangles faster than they can be read. Above this rate, which is 20 times that of NVIDIA's
/// driver at 2160p, the server reports them only once a picture, for a while.
constexpr int kMaxRectangles = 15'000;
constexpr uint32_t kRectanglesWindowMs = 100;
constexpr uint32_t kQuietMs = 10'000;

struct DamageCreateRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 1;
  uint16_t length = 0;
  uint32_t damage;
  uint32_t drawable;
  uint8_t level;
  uint8_t pad[3] = {};
};
static_assert(sizeof(DamageCreateRequest) == 16);

struct DamageDestroyRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 2;
  uint16_t length = 0;
  uint32_t damage;
};

struct DamageSubtractRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 3;
  uint16_t length = 0;
  uint32_t damage;
  uint32_t repair = 0;
  uint32_t parts = 0;
};
static_assert(sizeof(DamageSubtractRequest) == 16);

struct DamageEvent {
  uint8_t responseType;
  uint8_t level;
  uint16_t sequence;
  uint32_t drawable;
  uint32_t damage;
  uint32_t atMs;
  xcb_rectangle_t area;
};

}  // namespace

X11Damage::X11Damage(xcb_connection_t* connection, xcb_window_t root) : connection_(connection), root_(root) {
  const auto* extension = openExtension(connection_, damageExtension, 1, 1);
  if (extension == nullptr)
    return;
  eventType_ = extension->first_event;
  watch(kEachRectangle);
}

bool X11Damage::take(const xcb_generic_event_t& event) {
  if (!isReported() || (event.response_type & 0x7F) != eventType_)
    return false;
  const auto& drawn = reinterpret_cast<const DamageEvent&>(event);
  if (drawn.damage != id_)
    return false;
  const bool isQuiet = level_ == kOnce;
  if (drawn.atMs - countedSinceMs_ > (isQuiet ? kQuietMs : kRectanglesWindowMs)) {
    countedSinceMs_ = drawn.atMs;
    rectangles_ = 0;
    if (isQuiet)
      watch(kEachRectangle);
  } else if (!isQuiet && ++rectangles_ > kMaxRectangles) {
    watch(kOnce);
  }
  const auto& [x, y, widthPx, heightPx] = drawn.area;
  if (!isQuiet)
    frames_.add({x, y, x + widthPx, y + heightPx}, drawn.atMs);
  return true;
}

void X11Damage::clear() {
  if (!isReported())
    return;
  DamageSubtractRequest subtract{.damage = id_};
  sendRequest(connection_, damageExtension, subtract, true);
}

void X11Damage::beginRecord() {
  recordId_ = xcb_generate_id(connection_);
  DamageCreateRequest create{.damage = recordId_, .drawable = root_, .level = kOnce};
  sendRequest(connection_, damageExtension, create, true);
  DamageSubtractRequest forgetWholeScreen{.damage = recordId_};
  sendRequest(connection_, damageExtension, forgetWholeScreen, true);
}

void X11Damage::endRecord(uint32_t region) {
  DamageSubtractRequest subtract{.damage = recordId_, .parts = region};
  sendRequest(connection_, damageExtension, subtract, true);
  DamageDestroyRequest destroy{.damage = recordId_};
  sendRequest(connection_, damageExtension, destroy, true);
}

/// The server reports the whole screen as drawn at once, so no drawing is lost in between.
void X11Damage::watch(uint8_t level) {
  if (isReported()) {
    DamageDestroyRequest destroy{.damage = id_};
    sendRequest(connection_, damageExtension, destroy, true);
  }
  id_ = xcb_generate_id(connection_);
  level_ = level;
  frames_ = {};
  DamageCreateRequest create{.damage = id_, .drawable = root_, .level = level};
  sendRequest(connection_, damageExtension, create, true);
  xcb_flush(connection_);
}

}  // namespace nestri
