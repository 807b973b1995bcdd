// SPDX-License-Identifier: Apache-2.0
// The recent pointer positions of one viewer. Motion arrives on an unreliable, unordered channel and buttons on a
// reliable one. The trail merges the two by sequence number, so each click lands where it was made. Never allocates.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "input_injector.h"

namespace nestri {

/// Whether `seq` comes before `other`, over the wrap-around of 32 bits.
constexpr bool isOlder(uint32_t seq, uint32_t other) {
  return static_cast<int32_t>(seq - other) < 0;
}

class PointerTrail {
 public:
  /// Adds a movement, unless a total that came before it has it already.
  void relative(uint32_t seq, int32_t dx, int32_t dy, InputInjector& injector);
  /// Makes up for the movements before `seq` that are missing: `x` and `y` are the sum of them all. Where nothing is
  /// known to compare it with (0, 0 says so), the sum is only remembered.
  void total(uint32_t seq, int32_t x, int32_t y, InputInjector& injector);
  /// Takes a position, unless a newer one is known.
  void absolute(uint32_t seq, uint16_t x, uint16_t y, InputInjector& injector);

  /// Calls `act` with the pointer where it was when the player made message `seq`: motion that has overtaken it is
  /// taken back before and made again after.
  template <typename Act>
  void at(uint32_t seq, InputInjector& injector, const Act& act) {
    const Detour detour = detourTo(seq);
    follow(detour.there, injector);
    act();
    follow(detour.back, injector);
  }

 private:
  struct Move {
    uint32_t seq = 0;
    bool isAbsolute = false;
    int32_t x = 0;
    int32_t y = 0;
  };
  struct Detour {
    std::optional<Move> there;
    std::optional<Move> back;
  };
  /// Sums wrap around like the ones on the wire.
  struct Sum {
    uint32_t x = 0;
    uint32_t y = 0;
  };

  void remember(const Move& move);
  Detour detourTo(uint32_t seq) const;
  /// The movements after `seq`, or nothing where they may be more than are remembered.
  std::optional<Sum> movedSince(uint32_t seq) const;
  static void follow(const std::optional<Move>& move, InputInjector& injector);

  /// A second of a page's motion: longer than a lost press takes to be sent again.
  static constexpr size_t kCapacity = 256;

  std::array<Move, kCapacity> moves_{};
  size_t written_ = 0;
  /// The newest position that was taken.
  std::optional<Move> position_;
  /// All movements that were made here.
  Sum moved_;
  /// What the viewer's own sum lacks of `moved_`.
  std::optional<Sum> offset_;
  /// The newest total: movements before it are settled.
  std::optional<uint32_t> settledSeq_;
};

}  // namespace nestri
