// SPDX-License-Identifier: Apache-2.0
// The ways in which real drivers fail on frames that they import from the GPU. Uploaded frames are not affected.
#pragma once

#include "test_folder.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <vector>

/// Whether the driver must refuse to import.
inline bool refusesImport() {
  return setting("importFault") == "error";
}

/// Applies the setting `importFault` to one plane that was just read from the GPU.
/// @param session identifies the element that reads
/// @param black the value of every byte in a black plane
inline void injectImportFault(std::vector<uint8_t>& plane, uintptr_t session, uint8_t black) {
  const std::string fault = hangOrCrash("importFault");
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
  static const uintptr_t firstSession = session;
  // Never destroyed, because streaming threads may still run while the process exits.
  static auto& frozenBySize = *new std::map<size_t, std::vector<uint8_t>>;
  if (fault == "frozen")
    plane = frozenBySize.try_emplace(plane.size(), plane).first->second;
  else
    frozenBySize.clear();
  if (fault == "second-session" && session != firstSession)
    std::abort();
  if (fault == "black")
    std::ranges::fill(plane, black);
  if (fault == "scrambled") {
    // Like a tiled buffer that is read as a linear one: every pixel is there, in the wrong place.
    constexpr size_t kTileBytes = 64;
    constexpr size_t kStep = 7919;
    const std::vector<uint8_t> whole = plane;
    const size_t tiles = plane.size() / kTileBytes;
    for (size_t tile = 0; tile < tiles; ++tile)
      std::copy_n(&whole[tile * kStep % tiles * kTileBytes], kTileBytes, &plane[tile * kTileBytes]);
  }
}
