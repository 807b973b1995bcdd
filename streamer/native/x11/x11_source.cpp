// SPDX-License-Identifier: Apache-2.0
#include "x11_source.h"

#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace nestri {
namespace {

using std::chrono::nanoseconds;

/// A screen that changes its size refuses a few pictures; one that refuses for good has none.
constexpr int kFirstTries = 50;
constexpr nanoseconds kBetweenTries{20'000'000};
/// The longest wait for the rest of a frame. NVIDIA's driver needs 13 ms to send one of 2160p.
constexpr int64_t kWholeFrameNs = 40'000'000;

}  // namespace

X11Source::X11Source(const ProducerContext& context)
    : context_(context), feed_(context_), pace_(context.options.framerateFps) {}

X11Source::~X11Source() {
  stop();
}

Result<void> X11Source::start() {
  const SessionOptions& options = context_.options;
  auto opened = X11Screen::open(options.source.display, options.framerateFps, options.encoder.format, pointerSender_);
  if (!opened)
    return std::unexpected(opened.error());
  screen_ = std::move(*opened);
  for (int tries = 0; !take(false); ++tries) {
    if (tries == kFirstTries || !screen_->wait(kBetweenTries)) {
      stop();
      return fail("ERR_SOURCE", "the X server's screen cannot be captured");
    }
  }
  listenForDirectFrames();
  thread_ = std::thread([this] { run(); });
  return {};
}

void X11Source::stop() {
  stopping_ = true;
  if (thread_.joinable())
    thread_.join();
  feed_.clear();
  direct_.reset();
  context_.counters.isDirect = false;
  screen_.reset();
}

void X11Source::listenForDirectFrames() {
  const std::string& path = context_.options.source.directSocket;
  if (path.empty() || !screen_->takesDirectFrames())
    return;
  if (auto port = DirectPort::open(path))
    direct_ = std::make_unique<X11Direct>(*screen_, std::move(*port));
  else
    context_.events(WarningEvent{"x11", "frames cannot go directly: " + port.error().message});
}

void X11Source::updateDirectFrames() {
  if (!direct_)
    return;
  direct_->update(context_.timeline.now());
  context_.counters.isDirect.store(direct_->isActive(), std::memory_order_relaxed);
}

/// Follows how often programs draw.
void X11Source::handleDamage() {
  if (!screen_->takeDamage() || earlyDrawings_ >= 2)
    return;
  const int64_t now = context_.timeline.now();
  pace_.drawn(now);
  // Twice in a frame's time is enough to know, and a program may draw thousands of times.
  if (now < pace_.dueAt() && ++earlyDrawings_ >= 2)
    pace_.lose();
}

bool X11Source::take(bool mustBeWhole) {
  // Nothing that happens later can be in the picture.
  const int64_t now = context_.timeline.now();
  const bool isDirect = direct_ && direct_->isActive();
  BufferPtr frame = isDirect ? screen_->take(direct_->newest()) : screen_->take(mustBeWhole);
  if (!frame && mustBeWhole && screen_->isIncomplete())
    return false;
  feed_.keep(pace_, now);
  earlyDrawings_ = 0;
  wholeByNs_.reset();
  if (!frame)
    return false;
  context_.counters.framesDirect.fetch_add(isDirect ? 1 : 0, std::memory_order_relaxed);
  feed_.give(std::move(frame), screen_->caps(), now);
  return true;
}

void X11Source::run() {
  pthread_setname_np(pthread_self(), "capture");
  const int64_t periodNs = 1'000'000'000LL / context_.options.framerateFps;
  int64_t pointerAt = context_.timeline.now();
  while (!stopping_) {
    screen_->setViewport(context_.framing.viewport());
    updateDirectFrames();
    handleDamage();
    const bool isDrawn = screen_->isDrawn();
    const int64_t now = context_.timeline.now();
    int64_t dueIn = isDrawn ? pace_.dueAt() - now : std::min(pointerAt - now, feed_.repeatsIn());
    const bool isResting = context_.slot.isResting();
    const bool isListening = !isResting && (dueIn <= 0 || earlyDrawings_ < 2);
    if (isDrawn && dueIn <= 0 && !isResting && screen_->isIncomplete()) {
      wholeByNs_ = wholeByNs_.value_or(now + kWholeFrameNs);
      dueIn = *wholeByNs_ - now;
    }
    if (isResting || dueIn > 0) {
      // Somebody may ask for a key frame meanwhile.
      const nanoseconds timeout = isResting ? kWakeInterval : nanoseconds(std::min(dueIn, periodNs * 3 / 2));
      if (screen_->wait(timeout, isListening, direct_ ? direct_->socket(isListening) : -1))
        continue;
      context_.events(ErrorEvent{"producer", "x11", "the X display " + context_.options.source.display + " is gone"});
      return;
    }
    const bool isPointing = !isDrawn && now >= pointerAt && screen_->isPointerChanged();
    // A picture of the pointer alone must not take the place of one that is about to be drawn.
    if (isDrawn || now >= pointerAt)
      pointerAt = now + (isPointing ? periodNs : periodNs * 3 / 2);
    if (!isDrawn && !isPointing) {
      if (feed_.repeatsIn() <= 0)
        feed_.repeat();
    } else {
      // None while the size changes. A server that is gone is told in the next round.
      take(now < wholeByNs_.value_or(INT64_MAX));
    }
  }
}

}  // namespace nestri
