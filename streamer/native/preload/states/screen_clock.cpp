// SPDX-License-Identifier: Apache-2.0
#include "screen_clock.h"

#include "core.h"
#include "frontend.h"

#include <errno.h>
#include <time.h>

namespace nestri::states {
namespace {

/// The most that the game's speed, and with it the pitch of its sound, may change.
constexpr double kLargestChange = 0.01;
/// RetroArch's rate control absorbs this much. A larger change reopens the sound, which leaves a short gap.
constexpr double kAbsorbedChange = 0.002;
/// RetroArch is told a frame rate that is higher by this factor, so that its own timer never holds a frame back.
constexpr double kTimerHeadroom = 1.06;
/// A frame is moved by at most this share of its period, which must fit into that headroom.
constexpr int64_t kStepsPerPeriod = 25;

/// The last report. Atomic.
int32_t reportedRefreshNs = 0;
int32_t reportedLaterNs = 0;

int64_t dueNs = 0;
int64_t shiftNs = 0;
/// A RetroArch that runs several frames for each one that it shows has to keep the pace itself.
bool hasHiddenFrames = false;

int64_t within(int64_t value, int64_t largest) {
  return value > largest ? largest : (value < -largest ? -largest : value);
}

double distance(double a, double b) {
  return a > b ? a - b : b - a;
}

/// The time of one frame on the screen, which may be several refreshes. 0 if the screen does not suit the game.
int64_t periodOnScreen(double fps) {
  const int64_t refreshNs = __atomic_load_n(&reportedRefreshNs, __ATOMIC_RELAXED);
  if (refreshNs <= 0 || !(fps >= 1))
    return 0;
  const auto ownNs = static_cast<int64_t>(kSecondNs / fps);
  const int64_t periodNs = (ownNs + (refreshNs / 2)) / refreshNs * refreshNs;
  return distance(static_cast<double>(periodNs), static_cast<double>(ownNs)) <= kLargestChange * kSecondNs / fps
             ? periodNs
             : 0;
}

/// Makes RetroArch resample the sound for a game that runs `speed` times as fast as it should.
void tellRetroArch(double speed) {
  const AvInfo& own = coreAvInfo();
  const AvInfo& told = retroArchAvInfo();
  if (told.fps == own.fps || distance(told.sampleRate / own.sampleRate, speed) > kAbsorbedChange)
    overrideTiming(own.fps * kTimerHeadroom, own.sampleRate * speed);
}

}  // namespace

void reportScreen(int32_t refreshNs, int32_t laterNs) {
  __atomic_store_n(&reportedRefreshNs, refreshNs, __ATOMIC_RELAXED);
  __atomic_store_n(&reportedLaterNs, laterNs, __ATOMIC_RELAXED);
}

void waitForFrame() {
  const AvInfo& own = coreAvInfo();
  hasHiddenFrames = hasHiddenFrames || isFrameHidden();
  const int64_t periodNs = hasHiddenFrames ? 0 : periodOnScreen(own.fps);
  if (periodNs == 0) {
    if (retroArchAvInfo().fps != own.fps)
      overrideTiming(own.fps, own.sampleRate);
    return;
  }
  tellRetroArch(kSecondNs / (static_cast<double>(periodNs) * own.fps));
  if (isFastForward())
    return;
  if (const int32_t laterNs = __atomic_exchange_n(&reportedLaterNs, 0, __ATOMIC_RELAXED); laterNs != 0)
    shiftNs = within(laterNs, periodNs);
  const int64_t stepNs = within(shiftNs, periodNs / kStepsPerPeriod);
  shiftNs -= stepNs;
  dueNs += periodNs + stepNs;
  // After a pause the game does not race to catch up, and its frames keep their phase.
  if (const int64_t lateNs = nowNs() - dueNs; lateNs > 2 * periodNs)
    dueNs += lateNs / periodNs * periodNs;
  const timespec due = {static_cast<time_t>(dueNs / kSecondNs), static_cast<long>(dueNs % kSecondNs)};
  while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &due, nullptr) == EINTR) {
  }
}

}  // namespace nestri::states
