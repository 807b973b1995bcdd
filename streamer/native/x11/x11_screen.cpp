// SPDX-License-Identifier: Apache-2.0
#include "x11_screen.h"
#include "native/base/monotonic.h"
#include "x11_repaint.h"
#include "x11_requests.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <ctime>
#include <span>

namespace nestri {
namespace {

xcb_extension_t fixesExtension{"XFIXES", 0};
xcb_extension_t shmExtension{"MIT-SHM", 0};

constexpr uint32_t kAllPlanes = ~uint32_t{0};

struct CursorImageRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 4;
  uint16_t length = 0;
};

struct HideCursorRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 29;
  uint16_t length = 0;
  uint32_t window;
};

struct ShmAttachRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 1;
  uint16_t length = 0;
  uint32_t segment;
  int32_t id;
  uint8_t isReadOnly = 0;
  uint8_t pad[3] = {};
};
static_assert(sizeof(ShmAttachRequest) == 16);

struct ShmDetachRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 2;
  uint16_t length = 0;
  uint32_t segment;
};

struct ShmGetImageRequest {
  uint8_t majorOpcode = 0;
  uint8_t minorOpcode = 4;
  uint16_t length = 0;
  uint32_t drawable;
  int16_t x = 0;
  int16_t y = 0;
  uint16_t widthPx;
  uint16_t heightPx;
  uint32_t planes = kAllPlanes;
  uint8_t format = XCB_IMAGE_FORMAT_Z_PIXMAP;
  uint8_t pad[3] = {};
  uint32_t segment;
  uint32_t offset = 0;
};
static_assert(sizeof(ShmGetImageRequest) == 32);

const xcb_visualtype_t* visualOf(const xcb_screen_t& screen) {
  for (auto depths = xcb_screen_allowed_depths_iterator(&screen); depths.rem > 0; xcb_depth_next(&depths)) {
    for (auto visuals = xcb_depth_visuals_iterator(depths.data); visuals.rem > 0; xcb_visualtype_next(&visuals)) {
      if (visuals.data->visual_id == screen.root_visual)
        return visuals.data;
    }
  }
  return nullptr;
}

int bitsPerPixelOf(xcb_connection_t* connection, uint8_t depth) {
  const auto* setup = xcb_get_setup(connection);
  const std::span formats(xcb_setup_pixmap_formats(setup), setup->pixmap_formats_len);
  const auto found = std::ranges::find_if(formats, [&](const auto& format) { return format.depth == depth; });
  return found == formats.end() ? 0 : found->bits_per_pixel;
}

/// Unknown for palettes and the like.
GstVideoFormat formatOf(int bitsPerPixel, uint32_t redMask) {
  if (bitsPerPixel == 32 && redMask == 0xFF0000)
    return GST_VIDEO_FORMAT_BGRx;
  if (bitsPerPixel == 32 && redMask == 0xFF)
    return GST_VIDEO_FORMAT_RGBx;
  if (bitsPerPixel == 16 && redMask == 0xF800)
    return GST_VIDEO_FORMAT_RGB16;
  if (bitsPerPixel == 16 && redMask == 0x7C00)
    return GST_VIDEO_FORMAT_RGB15;
  return GST_VIDEO_FORMAT_UNKNOWN;
}

}  // namespace

/// Answer of XFixesGetCursorImage; the pixels follow, ARGB with their colours multiplied by their opacity.
struct X11Screen::PointerReply {
  uint8_t responseType;
  uint8_t pad0;
  uint16_t sequence;
  uint32_t length;
  int16_t x;
  int16_t y;
  uint16_t widthPx;
  uint16_t heightPx;
  uint16_t hotX;
  uint16_t hotY;
  uint32_t shape;
  uint8_t pad1[8];

  [[nodiscard]] uint32_t place() const {
    return static_cast<uint32_t>(static_cast<uint16_t>(x)) << 16 | static_cast<uint16_t>(y);
  }
  [[nodiscard]] ScreenOverlay overlay() const {
    return {x - hotX, y - hotY, widthPx, heightPx, reinterpret_cast<const uint32_t*>(this + 1)};
  }
};

Result<std::unique_ptr<X11Screen>> X11Screen::open(const std::string& display, int framerateFps,
                                                   const std::string& frameFormat, PointerSender& pointerSender) {
  int number = 0;
  xcb_connection_t* connection = connectToDisplay(display, &number);
  const auto refuse = [&](const std::string& reason) {
    xcb_disconnect(connection);
    return fail("ERR_SOURCE", reason);
  };
  if (const int error = xcb_connection_has_error(connection); error != 0)
    return refuse(reasonOf(error));
  const xcb_screen_t* screen = screenOf(connection, number);
  const xcb_visualtype_t* visual = screen == nullptr ? nullptr : visualOf(*screen);
  if (visual == nullptr)
    return refuse("it has no screen");
  const int bitsPerPixel = bitsPerPixelOf(connection, screen->root_depth);
  const GstVideoFormat format = formatOf(bitsPerPixel, visual->red_mask);
  if (format == GST_VIDEO_FORMAT_UNKNOWN)
    return refuse("its screen has " + std::to_string(screen->root_depth) + " bits a pixel; 24 can be captured");
  std::unique_ptr<X11Screen> opened(
      new X11Screen(connection, *screen, format, bitsPerPixel, framerateFps, frameFormat, pointerSender));
  opened->openFramebuffer(number);
  return opened;
}

X11Screen::X11Screen(xcb_connection_t* connection, const xcb_screen_t& screen, GstVideoFormat format, int bitsPerPixel,
                     int framerateFps, const std::string& frameFormat, PointerSender& pointerSender)
    : connection_(connection), root_(screen.root), format_(format), bitsPerPixel_(bitsPerPixel),
      widthPx_(screen.width_in_pixels), heightPx_(screen.height_in_pixels), damage_(connection, screen.root),
      converter_(framerateFps, frameFormat), pointerSender_(pointerSender) {
  const uint32_t mask = XCB_EVENT_MASK_STRUCTURE_NOTIFY;  // tells when the screen changes its size
  xcb_change_window_attributes(connection_, root_, XCB_CW_EVENT_MASK, &mask);
  openExtensions();
}

X11Screen::~X11Screen() {
  xcb_disconnect(connection_);
}

void X11Screen::openExtensions() {
  isSharing_ = extensionOf(connection_, shmExtension) != nullptr;
  hasPointer_ = openExtension(connection_, fixesExtension, 5, 0) != nullptr;
}

void X11Screen::openFramebuffer(int number) {
  // The answer about the pointer also says that nobody draws any more.
  if (!hasPointer_)
    return;
  framebuffer_ = X11Framebuffer::find(connection_, number);
  if (!framebuffer_)
    return;
  // The server draws it into its own memory, where it would be seen twice.
  HideCursorRequest hide{.window = root_};
  sendRequest(connection_, fixesExtension, hide, true);
}

bool X11Screen::wait(std::chrono::nanoseconds timeout, bool isListening, int otherSocket) {
  xcb_flush(connection_);
  // Events may have come together with an answer: then the socket is silent.
  readEvents();
  if (!hasDamage_ || !isListening) {
    std::array sockets{pollfd{xcb_get_file_descriptor(connection_), static_cast<short>(isListening ? POLLIN : 0), 0},
                       pollfd{otherSocket, POLLIN, 0}};
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(timeout);
    const timespec limit{seconds.count(), (timeout - seconds).count()};
    if (ppoll(sockets.data(), sockets.size(), &limit, nullptr) > 0 || !isListening)
      readEvents();
  }
  return xcb_connection_has_error(connection_) == 0;
}

void X11Screen::readEvents() {
  while (const MallocPtr<xcb_generic_event_t> event{xcb_poll_for_event(connection_)}) {
    const int type = event->response_type & 0x7F;
    if (damage_.take(*event)) {
      isDrawn_ = isDrawnSinceMatch_ = true;
      hasDamage_ = hasDamage_ || !isIncomplete();
    } else if (type == XCB_CONFIGURE_NOTIFY) {
      const auto* configure = reinterpret_cast<const xcb_configure_notify_event_t*>(event.get());
      if (configure->window != root_)
        continue;
      widthPx_ = configure->width;
      heightPx_ = configure->height;
      isDrawn_ = hasDamage_ = true;
    }
  }
}

bool X11Screen::isPointerChanged() {
  const auto pointer = askForPointer();
  if (pointer == nullptr)
    return pointerSender_.isBehind() || pointerSender_.arePagesDrawing();
  return pointerSender_.isBehind() || pointer->place() != pointerAt_ || pointer->shape != pointerShape_;
}

MallocPtr<X11Screen::PointerReply> X11Screen::askForPointer() {
  if (!hasPointer_)
    return nullptr;
  CursorImageRequest request;
  return ask<PointerReply>(connection_, fixesExtension, request);
}

void X11Screen::setViewport(const std::optional<Viewport>& viewport) {
  isDrawn_ = isDrawn_ || viewport != converter_.viewport();
  converter_.setViewport(viewport);
}

BufferPtr X11Screen::take(bool mustBeWhole) {
  damage_.clear();
  // Nobody draws while the server's own memory is read: else half of the picture could be the next one.
  std::optional<X11Grab> grabbed;
  if (framebuffer_)
    grabbed.emplace(connection_);
  // The events of everything that was drawn before the grab precede this answer.
  const auto pointer = askForPointer();
  readEvents();
  if (!mustBeWhole)
    damage_.abandonFrame();
  BufferPtr frame;
  if (const auto pixels = isIncomplete() ? std::nullopt : readPixels())
    frame = converter_.convert(*pixels, drawPointer(pointer.get()));
  xcb_flush(connection_);
  isDrawn_ = !frame;
  return frame;
}

std::optional<ScreenPixels> X11Screen::readPixels() {
  if (framebuffer_ && framebuffer_->holds(widthPx_, heightPx_, bitsPerPixel_))
    return ScreenPixels{format_, framebuffer_->pixels(), framebuffer_->strideBytes(), widthPx_, heightPx_};
  if (makeCopy() && fillCopy())
    return ScreenPixels{format_, copy_->pixels(), static_cast<int>(strideBytes()), widthPx_, heightPx_};
  return std::nullopt;
}

/// Remembers the pointer as that of the last picture. Nothing while pages draw it.
std::optional<ScreenOverlay> X11Screen::drawPointer(const PointerReply* pointer) {
  if (pointer == nullptr) {
    pointerSender_.update({}, area(), monotonicNs());
    return std::nullopt;
  }
  pointerAt_ = pointer->place();
  pointerShape_ = pointer->shape;
  pointerSender_.update({pointer->overlay(), pointer->hotX, pointer->hotY}, area(), monotonicNs());
  return pointerSender_.arePagesDrawing() ? std::nullopt : std::optional(pointer->overlay());
}

bool X11Screen::takesDirectFrames() const {
  return format_ == GST_VIDEO_FORMAT_BGRx && hasPointer_ && damage_.isReported();
}

Likeness X11Screen::match(const DirectFrame& frame, const Viewport& frameArea) {
  const X11Grab grabbed = grab();
  damage_.clear();
  // As in take(), this answer follows the events of all earlier drawing.
  askForPointer();
  readEvents();
  const auto pixels = area() == frameArea ? readPixels() : std::nullopt;
  const Likeness likeness = pixels ? compare(frame, crop(*pixels, frameArea)) : Likeness::different;
  if (likeness == Likeness::same) {
    damage_.beginRecord();
    damage_.abandonFrame();
    isDrawnSinceMatch_ = false;
  }
  return likeness;
}

BufferPtr X11Screen::take(const DirectFrame& frame) {
  const auto pointer = askForPointer();
  BufferPtr taken = converter_.convert(frame, area(), drawPointer(pointer.get()));
  isDrawn_ = !taken;
  return taken;
}

void X11Screen::repaint(const DirectFrame& frame, const Viewport& frameArea) {
  paintUndrawn(connection_, root_, damage_, frameArea, toBgrx(frame));
  isDrawn_ = true;
}

size_t X11Screen::strideBytes() const {
  // Lines begin at whole words.
  return (static_cast<size_t>(widthPx_) * static_cast<size_t>(bitsPerPixel_) + 31) / 32 * 4;
}

/// Memory for a copy of the screen as it is now.
bool X11Screen::makeCopy() {
  const size_t bytes = strideBytes() * static_cast<size_t>(heightPx_);
  if (copy_ && copy_->bytes() == bytes)
    return true;
  if (copy_ && copy_->segment != 0) {
    ShmDetachRequest detach{.segment = copy_->segment};
    sendRequest(connection_, shmExtension, detach, true);
  }
  copy_ = X11Copy::make(bytes);
  if (!copy_)
    return false;
  if (isSharing_)
    share(*copy_);
  copy_->forget();
  return true;
}

/// A server on another machine, in another container, or of another user cannot have our memory.
void X11Screen::share(X11Copy& copy) {
  ShmAttachRequest attach{.segment = xcb_generate_id(connection_), .id = copy.id()};
  const unsigned sequence = sendRequest(connection_, shmExtension, attach, true, XCB_REQUEST_CHECKED);
  const MallocPtr<xcb_generic_error_t> refusal{xcb_request_check(connection_, {sequence})};
  isSharing_ = refusal == nullptr;
  if (isSharing_)
    copy.segment = attach.segment;
}

bool X11Screen::fillCopy() {
  const auto [widthPx, heightPx] = std::pair(static_cast<uint16_t>(widthPx_), static_cast<uint16_t>(heightPx_));
  if (copy_->segment != 0) {
    ShmGetImageRequest request{.drawable = root_, .widthPx = widthPx, .heightPx = heightPx, .segment = copy_->segment};
    return ask<void>(connection_, shmExtension, request) != nullptr;
  }
  const auto cookie = xcb_get_image(connection_, XCB_IMAGE_FORMAT_Z_PIXMAP, root_, 0, 0, widthPx, heightPx, kAllPlanes);
  const MallocPtr<xcb_get_image_reply_t> image{xcb_get_image_reply(connection_, cookie, nullptr)};
  if (!image || static_cast<size_t>(xcb_get_image_data_length(image.get())) < copy_->bytes())
    return false;
  std::memcpy(copy_->pixels(), xcb_get_image_data(image.get()), copy_->bytes());
  return true;
}

}  // namespace nestri
