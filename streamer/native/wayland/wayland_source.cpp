// SPDX-License-Identifier: Apache-2.0
#include "wayland_source.h"

#include "native/base/monotonic.h"
#include "wayland_protocols.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace nestri {
namespace {

/// One is filled, one waits for its turn, one lies in the slot, one is the last picture, and an encoder that is
/// replaced holds two more. The second rendition holds up to three.
constexpr size_t kMostCanvases = 10;
/// An output that changes its mode refuses a few copies; one that refuses for good is no output.
constexpr int kMostFailures = 200;
/// A copy into shared memory blocks the compositor. So for a program that is faster than the stream, only the last
/// drawing before each frame is copied. After so many frames all are copied again, to see whether it is still faster.
constexpr int kSparingFrames = 60;
constexpr std::chrono::milliseconds kAfterFailure{5};
constexpr std::chrono::seconds kFirstFrame{5};
constexpr int64_t kNsPerSecond = 1'000'000'000;

}  // namespace

struct WaylandSource::Listener {
  static WaylandSource& of(void* self) { return *static_cast<WaylandSource*>(self); }

  static constexpr screencopy::FrameListener kFrame{
      .buffer =
          [](void* self, wl_proxy* frame, uint32_t format, uint32_t widthPx, uint32_t heightPx, uint32_t strideBytes) {
            if (!of(self).gpu_)
              of(self).shape_ = {format, widthPx, heightPx, strideBytes};
            // Only from the third version on there is an event that says that all was told.
            if (wl_proxy_get_version(frame) < 3)
              of(self).wantsCanvas_ = true;
          },
      .flags = [](void*, wl_proxy*, uint32_t) {},
      .ready =
          [](void* self, wl_proxy*, uint32_t high, uint32_t low, uint32_t nanoseconds) {
            of(self).onReady(static_cast<int64_t>(uint64_t{high} << 32 | low) * kNsPerSecond + nanoseconds);
          },
      .failed = [](void* self, wl_proxy*) { of(self).onFailed(); },
      .damage = [](void*, wl_proxy*, uint32_t, uint32_t, uint32_t, uint32_t) {},
      .dmabuf =
          [](void* self, wl_proxy*, uint32_t fourcc, uint32_t widthPx, uint32_t heightPx) {
            if (of(self).gpu_)
              of(self).shape_ = {fourcc, widthPx, heightPx, 0};
          },
      .bufferDone = [](void* self, wl_proxy*) { of(self).wantsCanvas_ = true; },
  };
};

WaylandSource::WaylandSource(const ProducerContext& context)
    : context_(context), pace_(context.options.framerateFps),
      converter_(context.options.framerateFps, context.options.encoder.format), feed_(context_) {}

WaylandSource::~WaylandSource() {
  stop();
}

Result<void> WaylandSource::connect() {
  auto opened = WaylandConnection::open(context_.options.source.display);
  if (!opened)
    return fail("ERR_SOURCE", opened.error().message);
  connection_ = std::move(*opened);
  shm_ = reinterpret_cast<wl_shm*>(connection_->bind(wl_shm_interface, 1));
  output_ = reinterpret_cast<wl_output*>(connection_->bind(wl_output_interface, 1));
  manager_ = connection_->bind(screencopyManagerInterface, 3);
  if (output_ == nullptr)
    return fail("ERR_SOURCE", "the compositor has no output");
  if (shm_ == nullptr || manager_ == nullptr || wl_proxy_get_version(manager_) < 2)
    return fail("ERR_SOURCE", "the compositor lacks wlr-screencopy; labwc, sway and cage have it");
  return context_.options.source.gpu.empty() ? Result<void>() : openGpu();
}

Result<void> WaylandSource::openGpu() {
  dmabuf_ = connection_->bind(linuxDmabufInterface, 3);
  // The number of a layout is told from the third version on.
  if (dmabuf_ == nullptr || wl_proxy_get_version(dmabuf_) < 3 || wl_proxy_get_version(manager_) < 3)
    return fail("ERR_SOURCE", "the compositor does not draw on a GPU");
  auto opened = GpuAllocator::open(context_.options.source.gpu);
  if (!opened)
    return std::unexpected(opened.error());
  const auto layout = layoutFor(context_.options.encoder.launch, kXrgb8888);
  if (!layout)
    return std::unexpected(layout.error());
  layout_ = *layout;
  gpu_ = std::move(*opened);
  return {};
}

Result<void> WaylandSource::start() {
  auto connected = connect();
  if (!connected) {
    stop();
    return connected;
  }
  // The first frame here: a compositor that gives none is told at once.
  const auto end = std::chrono::steady_clock::now() + kFirstFrame;
  askForFrame();
  while (feed_.isEmpty()) {
    if (!connection_->dispatch(kAfterFailure) || failures_ > kMostFailures || std::chrono::steady_clock::now() > end) {
      const std::string detail = reason_.empty() ? "" : ": " + reason_;
      stop();
      return fail("ERR_SOURCE", "the compositor delivers no frames" + detail);
    }
    askForFrame();
  }
  thread_ = std::thread([this] { run(); });
  return {};
}

void WaylandSource::stop() {
  stopping_ = true;
  if (thread_.joinable())
    thread_.join();
  if (!connection_)
    return;
  endFrame();
  feed_.clear();
  filling_ = nullptr;
  waiting_ = nullptr;
  canvases_.clear();
  for (wl_proxy* proxy : {manager_, dmabuf_, reinterpret_cast<wl_proxy*>(output_), reinterpret_cast<wl_proxy*>(shm_)}) {
    if (proxy != nullptr)
      wl_proxy_destroy(proxy);
  }
  connection_.reset();
}

void WaylandSource::run() {
  const int64_t periodNs = kNsPerSecond / context_.options.framerateFps;
  while (!stopping_) {
    int64_t nextIn = waiting_ == nullptr ? feed_.repeatsIn() : pace_.dueAt() - context_.timeline.now();
    if (frame_ == nullptr && waiting_ == nullptr && sparingFrames_ > 0)
      nextIn = std::min(nextIn, pace_.lastChanceAt() - context_.timeline.now());
    const bool isResting = context_.slot.isResting();
    const std::chrono::nanoseconds timeout(std::clamp<int64_t>(nextIn, 0, periodNs));
    if (!connection_->dispatch(isResting ? kWakeInterval : timeout)) {
      context_.events(
          ErrorEvent{"producer", "screencopy", "the Wayland display " + context_.options.source.display + " is gone"});
      return;
    }
    if (failures_ > kMostFailures) {
      context_.events(ErrorEvent{"producer", "screencopy", "the compositor stopped delivering frames"});
      return;
    }
    if (isResting)
      continue;
    followViewport();
    giveWhenDue();
    if (waiting_ == nullptr && feed_.repeatsIn() <= 0)
      feed_.repeat();
    if (frame_ != nullptr || wantsCopy())
      askForFrame();
  }
}

bool WaylandSource::wantsCopy() const {
  const int64_t now = context_.timeline.now();
  return sparingFrames_ == 0 || (waiting_ == nullptr && now >= pace_.lastChanceAt());
}

/// We crop, not the compositor: a region that is pending while the output shrinks would lie outside of it.
void WaylandSource::followViewport() {
  const auto viewport = context_.framing.viewport();
  if (viewport == converter_.viewport())
    return;
  converter_.setViewport(viewport);
  // The pending request waits for damage, which a still window never causes.
  endFrame();
  filling_ = nullptr;
  needsFrame_ = true;
}

/// Goes one step further towards the next frame, where nothing is to be waited for.
void WaylandSource::askForFrame() {
  if (frame_ == nullptr) {
    frame_ = wl_proxy_marshal_flags(manager_, screencopy::kCaptureOutput, &screencopyFrameInterface,
                                    wl_proxy_get_version(manager_), 0, nullptr, 1, output_);
    wl_proxy_add_listener(
        frame_, reinterpret_cast<void (**)(void)>(const_cast<screencopy::FrameListener*>(&Listener::kFrame)), this);
  }
  if (wantsCanvas_)
    copyInto();
}

void WaylandSource::copyInto() {
  filling_ = freeCanvas();
  if (filling_ == nullptr)
    return;
  wantsCanvas_ = false;
  wl_proxy_marshal_flags(frame_, needsFrame_ ? screencopy::kCopy : screencopy::kCopyWithDamage, nullptr,
                         wl_proxy_get_version(frame_), 0, filling_->buffer());
}

/// Null while all are in use, or the compositor has not said yet whether it takes the newest.
WaylandCanvas* WaylandSource::freeCanvas() {
  std::erase_if(canvases_, [this](const auto& canvas) {
    if (canvas.get() == waiting_)
      return false;
    if (canvas->isRefused()) {
      ++failures_;
      reason_ = "the compositor cannot render into buffers of this GPU";
    }
    return canvas->isRefused() || canvas->shape() != shape_;
  });
  const auto found = std::ranges::find_if(
      canvases_, [this](const auto& canvas) { return canvas.get() != waiting_ && canvas->isFree(); });
  if (found != canvases_.end())
    return found->get();
  if (canvases_.size() >= kMostCanvases || (!canvases_.empty() && canvases_.back()->buffer() == nullptr))
    return nullptr;
  auto made = newCanvas();
  if (!made) {
    ++failures_;
    return nullptr;
  }
  canvases_.push_back(std::move(made));
  return canvases_.back()->isFree() ? canvases_.back().get() : nullptr;
}

std::unique_ptr<WaylandCanvas> WaylandSource::newCanvas() {
  if (!gpu_)
    return WaylandCanvas::inMemory(shm_, shape_);
  auto frame = gpu_->make(shape_.format, shape_.widthPx, shape_.heightPx, layout_);
  if (!frame) {
    reason_ = frame.error().message;
    return nullptr;
  }
  return WaylandCanvas::onGpu(dmabuf_, shape_, std::move(*frame));
}

void WaylandSource::onReady(int64_t drawnAtNs) {
  endFrame();
  failures_ = 0;
  needsFrame_ = false;
  const bool isPassedOver = waiting_ != nullptr;
  if (isPassedOver)
    context_.counters.passedOver.fetch_add(1, std::memory_order_relaxed);
  waiting_ = std::exchange(filling_, nullptr);
  // When it was drawn: nothing that happens later can be in it.
  const int64_t ageNs = std::max<int64_t>(0, monotonicNs() - drawnAtNs);
  const int64_t now = context_.timeline.now();
  drawnAt_ = now - ageNs;
  pace_.drawn(drawnAt_);
  if (isPassedOver && pace_.isChosen() && !gpu_)
    sparingFrames_ = kSparingFrames;
  const bool missesDrawings = sparingFrames_ > 0 || context_.slot.isResting();
  giveWhenDue();
  if (missesDrawings)
    pace_.lose();
  else
    askForFrame();
}

void WaylandSource::giveWhenDue() {
  const int64_t now = context_.timeline.now();
  if (waiting_ == nullptr || now < pace_.dueAt())
    return;
  feed_.keep(pace_, now);
  sparingFrames_ = pace_.isChosen() ? std::max(0, sparingFrames_ - 1) : 0;
  if (!give(*std::exchange(waiting_, nullptr), drawnAt_))
    failures_ = kMostFailures + 1;
}

/// False where nobody can read such pixels.
bool WaylandSource::give(const WaylandCanvas& canvas, int64_t drawnAt) {
  if (const GpuFrame* frame = canvas.onGpu()) {
    frame->awaitDrawing();
    const auto& wanted = converter_.viewport();
    const auto viewport = wanted && wanted->liesIn(frame->size()) ? wanted : std::nullopt;
    feed_.give(frame->wrap(viewport), frame->caps(context_.options.framerateFps, viewport).get(), drawnAt);
    return true;
  }
  const ScreenPixels pixels = canvas.pixels();
  BufferPtr frame = pixels.format == GST_VIDEO_FORMAT_UNKNOWN ? nullptr : converter_.convert(pixels);
  if (!frame)
    return false;
  feed_.give(std::move(frame), converter_.caps(), drawnAt);
  return true;
}

void WaylandSource::onFailed() {
  endFrame();
  filling_ = nullptr;
  ++failures_;
}

void WaylandSource::endFrame() {
  wantsCanvas_ = false;
  if (frame_ != nullptr)
    destroyProxy(std::exchange(frame_, nullptr), screencopy::kDestroy);
}

}  // namespace nestri
