// SPDX-License-Identifier: Apache-2.0
#include "x11_direct.h"

#include <algorithm>
#include <utility>

namespace nestri {
namespace {

/// A game needs two frames for its check, and compiles a shader for the first.
constexpr int64_t kCheckWithinNs = 3'000'000'000;
/// A game that stops drawing gets its frame onto the screen, so that the frame outlives this process.
constexpr int64_t kDirectSilenceNs = 500'000'000;
constexpr int64_t kAcceptEveryNs = 50'000'000;
constexpr int64_t kShortestPauseNs = 250'000'000;
/// A check delays one frame by some milliseconds, so checks that fail become rare.
constexpr int64_t kPauseAfterChecksNs = 4'000'000'000;
/// Painting the last frame delays the next by more. A program that keeps drawing over the game must not cause it often.
constexpr int64_t kBriefNs = 1'000'000'000;
constexpr int64_t kPauseAfterBriefNs = 128'000'000'000;

}  // namespace

X11Direct::X11Direct(X11Screen& screen, DirectPort port)
    : screen_(screen), port_(std::move(port)), pauseNs_(kShortestPauseNs) {
  // A game that finds no socket tries again only after a while.
  port_.listener();
}

X11Direct::~X11Direct() {
  leave();
}

int X11Direct::socket(bool wantsFrames) const {
  return link_ && (wantsFrames || !isActive_) ? link_->socket() : -1;
}

void X11Direct::update(int64_t nowNs) {
  if (!link_)
    return offer(nowNs);
  const DirectLink::News news = link_->read();
  if (isActive_ && news.hasFrame) {
    dueNs_ = nowNs + kDirectSilenceNs;
    screen_.countDirectFrame();
  }
  const bool isOutdated = screen_.area() != area_ || (isActive_ && screen_.isDrawnSinceMatch());
  if (news.isClosed || isOutdated || nowNs >= dueNs_ || port_.listener() < 0)
    end(nowNs, news.isClosed);
  else if (news.wantsCheck && !isActive_)
    check(nowNs);
}

void X11Direct::offer(int64_t nowNs) {
  if (nowNs < dueNs_)
    return;
  area_ = screen_.area();
  const auto [widthPx, heightPx] = area_.size;
  link_ = DirectLink::accept(port_.listener(), {static_cast<uint32_t>(widthPx), static_cast<uint32_t>(heightPx)});
  dueNs_ = nowNs + (link_ ? kCheckWithinNs : kAcceptEveryNs);
}

void X11Direct::check(int64_t nowNs) {
  const Likeness likeness = screen_.match(link_->newest(), area_);
  if (likeness == Likeness::different && pauseNs_ < kPauseAfterChecksNs)
    pauseNs_ *= 2;
  if (likeness != Likeness::same)
    return end(nowNs);
  link_->approve();
  isActive_ = true;
  activeSinceNs_ = nowNs;
  dueNs_ = nowNs + kDirectSilenceNs;
}

void X11Direct::end(int64_t nowNs, bool isByGame) {
  if (isActive_ && nowNs - activeSinceNs_ >= kBriefNs)
    pauseNs_ = kShortestPauseNs;
  else if (isActive_ && !isByGame)
    pauseNs_ = std::min(2 * pauseNs_, screen_.isDrawnSinceMatch() ? kPauseAfterBriefNs : kPauseAfterChecksNs);
  leave();
  dueNs_ = nowNs + pauseNs_;
}

void X11Direct::leave() {
  if (std::exchange(isActive_, false)) {
    // A frame that the game shows after this reaches the screen after ours.
    const X11Grab grab = screen_.grab();
    link_->shut();
    screen_.repaint(link_->newest(), area_);
  }
  link_.reset();
}

}  // namespace nestri
