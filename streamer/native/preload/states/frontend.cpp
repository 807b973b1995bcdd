// SPDX-License-Identifier: Apache-2.0
#include "frontend.h"

namespace nestri::states {
namespace {

/// Numbers and layouts are those of libretro's ABI.
constexpr unsigned kSetDiskControl = 13;
constexpr unsigned kSetAvInfo = 32;
constexpr unsigned kSetGeometry = 37;
constexpr unsigned kGetAudioVideoEnable = 47U | 0x10000U;
constexpr int kVideo = 1;
constexpr int kVideoAudioAndFastStates = 7;
constexpr unsigned kSetExtendedDiskControl = 58;
constexpr unsigned kGetFastForwarding = 49U | 0x10000U;
constexpr unsigned kOverrideFastForwarding = 64;
/// RetroArch's default has no limit, and would take the CPU from the encoder.
constexpr float kFastForwardRatio = 3;

/// The extended interface begins with the same functions.
struct DiskControl {
  bool (*setEjected)(bool);
  bool (*isEjected)();
  unsigned (*index)();
  bool (*setIndex)(unsigned);
  unsigned (*count)();
};

struct FastForwardOverride {
  float ratio;
  bool isOn;
  bool isAnnounced;
  bool blocksHotkey;
};

Environment retroArch = nullptr;
DiskControl disks = {};
AvInfo ofCore = {};
AvInfo ofRetroArch = {};
bool hasQuickStates = false;

bool environment(unsigned command, void* data) {
  if (command == kSetDiskControl || command == kSetExtendedDiskControl)
    disks = data == nullptr ? DiskControl{} : *static_cast<const DiskControl*>(data);
  if (command == kSetAvInfo && data != nullptr)
    noteAvInfo(*static_cast<const AvInfo*>(data));
  if (command == kSetGeometry && data != nullptr) {
    // This command cannot change the largest size.
    const auto& wanted = *static_cast<const Geometry*>(data);
    Geometry& known = ofCore.geometry;
    known = {wanted.width, wanted.height, known.maxWidth, known.maxHeight, wanted.aspectRatio};
  }
  if (command == kGetAudioVideoEnable && hasQuickStates && data != nullptr) {
    *static_cast<int*>(data) = kVideoAudioAndFastStates;
    return true;
  }
  return retroArch(command, data);
}

}  // namespace

Environment wrapEnvironment(Environment callback) {
  retroArch = callback;
  disks = {};
  return environment;
}

Drive readDrive() {
  if (disks.isEjected == nullptr || disks.index == nullptr || disks.count == nullptr)
    return {};
  return {disks.index(), disks.count(), disks.isEjected()};
}

bool isFrameHidden() {
  int wanted = kVideo;
  return retroArch != nullptr && retroArch(kGetAudioVideoEnable, &wanted) && (wanted & kVideo) == 0;
}

bool isFastForward() {
  bool isOn = false;
  return retroArch != nullptr && retroArch(kGetFastForwarding, &isOn) && isOn;
}

void setFastForward(bool isOn) {
  FastForwardOverride wanted = {kFastForwardRatio, isOn, true, false};
  if (retroArch != nullptr)
    retroArch(kOverrideFastForwarding, &wanted);
}

void noteAvInfo(const AvInfo& info) {
  ofRetroArch = ofCore = info;
}

const AvInfo& coreAvInfo() {
  return ofCore;
}

const AvInfo& retroArchAvInfo() {
  return ofRetroArch;
}

void overrideTiming(double fps, double sampleRate) {
  ofRetroArch = {ofCore.geometry, fps, sampleRate};
  retroArch(kSetAvInfo, &ofRetroArch);
}

QuickStates::QuickStates() {
  hasQuickStates = true;
}

QuickStates::~QuickStates() {
  hasQuickStates = false;
}

}  // namespace nestri::states
