// SPDX-License-Identifier: Apache-2.0
#include "pad_rack.h"

#include <algorithm>

namespace nestri {
namespace {

bool isAtRest(const pads::State& state) {
  return state.buttons == 0 && std::ranges::all_of(state.axes, [](int32_t value) { return value == 0; });
}

}  // namespace

PadRack::PadRack(std::shared_ptr<PadDevices> devices, int atStart) : devices_(std::move(devices)) {
  for (int pad = 0; devices_ && pad < std::min(atStart, pads::kMostPads); ++pad) {
    places_[static_cast<size_t>(pad)].isPlugged = true;
    rest(pad);
  }
}

bool PadRack::set(std::string_view viewer, uint8_t index, uint32_t seq, const pads::State& state,
                  Clock::time_point now) {
  if (!devices_)
    return true;
  int pad = placeOf(viewer, index);
  if (pad < 0) {
    pad = placeForNew(now);
    if (pad < 0)
      return false;
    places_[static_cast<size_t>(pad)] = {.isPlugged = true, .owner = {std::string(viewer), index}};
  }
  Place& place = places_[static_cast<size_t>(pad)];
  place.heardAt = now;
  // Numbers wrap around (RFC 1982).
  if (place.seq && static_cast<int32_t>(seq - *place.seq) <= 0)
    return true;
  place.seq = seq;
  place.isMoved = !isAtRest(state);
  devices_->set(pad, place.owner, state);
  return true;
}

void PadRack::unplug(std::string_view viewer, uint8_t index) {
  const int pad = placeOf(viewer, index);
  if (pad < 0)
    return;
  places_[static_cast<size_t>(pad)] = {};
  devices_->unplug(pad);
}

void PadRack::leave(std::string_view viewer, Clock::time_point now) {
  for (int pad = 0; pad < pads::kMostPads; ++pad) {
    Place& place = places_[static_cast<size_t>(pad)];
    if (!place.isPlugged || place.owner.viewer != viewer || !place.seq)
      continue;
    rest(pad);
    place.seq.reset();
    place.heardAt = now;
  }
}

void PadRack::releaseSilent(Clock::time_point now) {
  for (int pad = 0; pad < pads::kMostPads; ++pad) {
    const Place& place = places_[static_cast<size_t>(pad)];
    if (place.isMoved && now - place.heardAt >= kSilence)
      rest(pad);
  }
}

std::optional<PadRack::Clock::time_point> PadRack::nextDeadline() const {
  std::optional<Clock::time_point> next;
  for (const Place& place : places_) {
    if (place.isMoved && (!next || place.heardAt + kSilence < *next))
      next = place.heardAt + kSilence;
  }
  return next;
}

int PadRack::placeOf(std::string_view viewer, uint8_t index) const {
  const auto found = std::ranges::find_if(places_, [&](const Place& place) {
    return place.isPlugged && place.owner.index == index && place.owner.viewer == viewer;
  });
  return found == places_.end() ? -1 : static_cast<int>(found - places_.begin());
}

/// The pad of somebody who has been away for long, so that a game for one goes on with who has come; else a new one.
int PadRack::placeForNew(Clock::time_point now) const {
  const auto isLeft = [&](const Place& place) { return place.isPlugged && !place.seq && now - place.heardAt >= kKept; };
  const auto isFree = [](const Place& place) { return !place.isPlugged; };
  auto found = std::ranges::find_if(places_, isLeft);
  if (found == places_.end())
    found = std::ranges::find_if(places_, isFree);
  return found == places_.end() ? -1 : static_cast<int>(found - places_.begin());
}

void PadRack::rest(int pad) {
  Place& place = places_[static_cast<size_t>(pad)];
  place.isMoved = false;
  devices_->set(pad, place.owner, {});
}

}  // namespace nestri
