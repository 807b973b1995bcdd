// SPDX-License-Identifier: Apache-2.0
// Listens to what a core and RetroArch tell each other through libretro's environment callback, and uses that callback
// itself. Only the emulator's thread calls these functions.
#pragma once

#include "libretro.h"

namespace nestri::states {

/// Returns the callback to give to a core in place of RetroArch's, and forgets the previous core.
Environment wrapEnvironment(Environment callback);

struct Drive {
  /// From 0. `discs` or more if the drive is empty.
  unsigned disc;
  /// 0 if the core cannot change discs.
  unsigned discs;
  bool isEjected;
};

Drive readDrive();
/// Whether RetroArch is going to hide the frame that it has asked for, as its own run-ahead and netplay do.
bool isFrameHidden();
bool isFastForward();
void setFastForward(bool isOn);

/// RetroArch has asked the core for its sizes and rates.
void noteAvInfo(const AvInfo& info);
/// What the core has last said. The rates are 0 before that.
const AvInfo& coreAvInfo();
/// The same, with the rates of `overrideTiming`.
const AvInfo& retroArchAvInfo();
/// Gives RetroArch other rates than the core's, until the core changes its own. Call it only within a frame.
void overrideTiming(double fps, double sampleRate);

/// While one exists, the core is told that its states stay in this process. It may then leave its sound undisturbed.
struct QuickStates {
  QuickStates();
  QuickStates(const QuickStates&) = delete;
  QuickStates& operator=(const QuickStates&) = delete;
  ~QuickStates();
};

}  // namespace nestri::states
