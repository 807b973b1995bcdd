// SPDX-License-Identifier: Apache-2.0
#include "size_forecast.h"

#include <cmath>
#include <cstdlib>

namespace nestri {
namespace {

/// Macroblocks that are looked at, whatever the size: the error of a sample does not depend on what it is taken from.
constexpr size_t kSample = 128;
/// Parts of the picture, across and down, whose motion is remembered.
constexpr int kParts = 12;
/// As far as x264 goes from its best guess.
constexpr int kSearchSteps = 16;
/// Bits of a coefficient that is left, and what it adds with each quantizer by which it is larger than that needs.
constexpr double kCoefficientBits = 5.5;
constexpr double kLevelBits = 0.1;
/// Bits of a macroblock that has coefficients, before those.
constexpr double kHeaderBits = 10;
/// What a macroblock takes with any quantizer to say how it is predicted, unless it moves as its neighbour does.
constexpr double kPredictionBits = 8;
/// From here on colours get finer quantizers than brightness: theirs rise by about 4 while the frame's rises by 7.
constexpr int kColoursLagFrom = 30;
/// A coefficient is rounded to 2 or more with a quantizer that is so much lower than the last one that leaves it.
constexpr int kQuantizersToTwo = 7;

/// By the size of a coefficient in quarters: how many quantizers leave something of it.
using Lifetimes = std::array<uint8_t, 1024>;

/// `deadZone`: the share of a step from which x264 rounds up.
Lifetimes lifetimesFor(double deadZone) {
  Lifetimes lifetimes{};
  for (size_t quarters = 1; quarters < lifetimes.size(); ++quarters) {
    // The step of quantizer 4 is 1, and it doubles with each sixth.
    const double last = 4 + 6 * std::log2((static_cast<double>(quarters) + 0.5) / 4 / deadZone);
    lifetimes[quarters] = static_cast<uint8_t>(std::clamp(static_cast<int>(last) + 1, 0, kQuantizers));
  }
  return lifetimes;
}

/// Sum of the differences in brightness of two macroblocks. Compilers make one instruction of a row.
int difference(const Plane& one, const Plane& other) {
  int sum = 0;
  for (int y = 0; y < kMacroblockPx; ++y) {
    const uint8_t* row = &one(0, y);
    const uint8_t* otherRow = &other(0, y);
#pragma GCC unroll 1
    for (int x = 0; x < kMacroblockPx; ++x)
      sum += std::abs(row[x] - otherRow[x]);
  }
  return sum;
}

/// Scattered macroblocks lie in no cache, and the processor cannot guess the next one.
void prefetch(const Planes& macroblock) {
  for (int y = 0; y < kMacroblockPx; ++y) {
    __builtin_prefetch(&macroblock[0](0, y));
    __builtin_prefetch(&macroblock[1 + y % 2](0, y / 2));
  }
}

/// Of every fourth sample of a square.
uint8_t meanOf(const Plane& square, int sizePx) {
  int sum = 0;
  for (int y = 0; y < sizePx; y += 2) {
    for (int x = y / 2 % 2; x < sizePx; x += 2)
      sum += square(x, y);
  }
  return static_cast<uint8_t>(sum * 4 / (sizePx * sizePx));
}

/// The lifetimes of the 16 coefficients that are left of four by four samples after their prediction.
void transform(const Plane& samples, const Plane& predicted, const Lifetimes& lifetimes, uint8_t* out) {
  const auto butterfly = [](int a, int b, int c, int d) {
    return std::array{a + d + b + c, 2 * (a - d) + b - c, a + d - b - c, a - d - 2 * (b - c)};
  };
  // In 256ths: the transform's rows have the lengths 2 and the root of 10, and sizes are wanted in quarters.
  constexpr int kScales[] = {256, 162, 102};
  std::array<std::array<int, 4>, 4> rows;
  for (int y = 0; y < 4; ++y) {
    const auto left = [&](int x) { return samples(x, y) - predicted(x, y); };
    rows[y] = butterfly(left(0), left(1), left(2), left(3));
  }
  for (int x = 0; x < 4; ++x) {
    const auto column = butterfly(rows[0][x], rows[1][x], rows[2][x], rows[3][x]);
    for (int y = 0; y < 4; ++y)
      *out++ = lifetimes[std::min<size_t>(std::abs(column[y]) * kScales[x % 2 + y % 2] >> 8, lifetimes.size() - 1)];
  }
}

/// Coefficients and macroblocks by how many quantizers leave something of them.
class Tally {
 public:
  /// One quarter of a macroblock stands for all of it: eight by eight samples of brightness, and their colours.
  void add(const Planes& macroblock, const Planes& prediction, int quarter, bool isIntra) {
    static const Lifetimes kIntra = lifetimesFor(43.0 / 64);
    static const Lifetimes kInter = lifetimesFor(53.0 / 64);
    const Lifetimes& lifetimes = isIntra ? kIntra : kInter;
    const Planes samples = planesFrom(macroblock, quarter % 2 * 8, quarter / 2 % 2 * 8);
    const Planes predicted = planesFrom(prediction, quarter % 2 * 8, quarter / 2 % 2 * 8);
    Left left;
    for (int block = 0; block < 4; ++block) {
      const int x = block % 2 * 4;
      const int y = block / 2 * 4;
      transform(samples[0].from(x, y), predicted[0].from(x, y), lifetimes, &left[block * 16]);
    }
    for (int colour = 1; colour < 3; ++colour)
      transform(samples[colour], predicted[colour], lifetimes, &left[(3 + colour) * 16]);
    for (uint8_t& lifetime : std::span(left).subspan(4 * 16))
      lifetime =
          static_cast<uint8_t>(std::min(lifetime + std::max(0, lifetime - kColoursLagFrom) * 3 / 4, kQuantizers));
    const int kept = isIntra ? std::ranges::max(left) : keptUntil(left);
    for (const uint8_t lifetime : left)
      ++coefficients_[std::min<int>(lifetime, kept)];
    ++macroblocks_[kept];
  }

  [[nodiscard]] Forecast bits() const {
    Forecast forecast{};
    double coefficients = 0;
    double levels = 0;
    double macroblocks = 0;
    for (int quantizer = kQuantizers - 1; quantizer >= 0; --quantizer) {
      levels += coefficients;
      coefficients += coefficients_[quantizer + 1];
      macroblocks += macroblocks_[quantizer + 1];
      forecast[quantizer] = 4 * (coefficients * kCoefficientBits + levels * kLevelBits) + macroblocks * kHeaderBits;
    }
    return forecast;
  }

 private:
  using Left = std::array<uint8_t, 6 * 16>;

  /// x264 drops a predicted block of which no more is left than two coefficients of 1.
  static int keptUntil(const Left& left) {
    uint8_t first = 0;
    uint8_t second = 0;
    uint8_t third = 0;
    for (const uint8_t lifetime : left) {
      third = std::max(third, std::min(second, lifetime));
      second = std::max(second, std::min(first, lifetime));
      first = std::max(first, lifetime);
    }
    return std::max<int>(third, first - kQuantizersToTwo);
  }

  std::array<int, kQuantizers + 1> coefficients_{};
  std::array<int, kQuantizers + 1> macroblocks_{};
};

}  // namespace

SizeForecast::SizeForecast(Grid grid) : grid_(grid), motions_(kParts * kParts) {}

SizeForecast::Offset SizeForecast::placeOf(int block) const {
  const Grid::Box box = grid_.boxOf(block);
  return {box.x + box.widthPx - kMacroblockPx, box.y + box.heightPx - kMacroblockPx};
}

SizeForecast::Match SizeForecast::search(Offset place, const Plane& source, const Plane& reference) {
  const Plane macroblock = source.from(place.x, place.y);
  Match best{{}, difference(macroblock, reference.from(place.x, place.y))};
  const auto consider = [&](Offset motion) {
    const int x = place.x + motion.x;
    const int y = place.y + motion.y;
    if (motion == best.motion || x < 0 || y < 0 || x + kMacroblockPx > grid_.widthPx ||
        y + kMacroblockPx > grid_.heightPx)
      return;
    if (const int sum = difference(macroblock, reference.from(x, y)); sum < best.difference)
      best = {motion, sum};
  };
  Offset& before = motions_[place.y * kParts / grid_.heightPx * kParts + place.x * kParts / grid_.widthPx];
  consider(before);
  consider(lastMotion_);
  for (int step = 0; step < kSearchSteps; ++step) {
    const Offset centre = best.motion;
    for (const Offset way : {Offset{-1, 0}, Offset{1, 0}, Offset{0, -1}, Offset{0, 1}})
      consider({centre.x + way.x, centre.y + way.y});
    if (best.motion == centre)
      break;
  }
  before = lastMotion_ = best.motion;
  return best;
}

Forecast SizeForecast::of(std::span<const int> blocks, const Planes& source, const Planes* reference) {
  if (blocks.empty())
    return {};
  const size_t sample = std::min(kSample, blocks.size());
  std::array<Offset, kSample> places;
  for (size_t index = 0; index < sample; ++index) {
    // Any one of each run of blocks: a fixed choice would never see a thin line.
    chance_ = chance_ * 1'664'525 + 1'013'904'223;
    const size_t among = sample == blocks.size() ? 0 : (chance_ >> 12) % blocks.size();
    places[index] = placeOf(blocks[(index * blocks.size() + among) / sample]);
  }
  Tally tally;
  int unusual = 0;
  for (size_t index = 0; index < sample; ++index) {
    const Offset place = places[index];
    const auto quarter = static_cast<int>((index + (chance_ >> 30)) % 4);
    if (index + 1 < sample && reference != nullptr) {
      const auto [x, y] = places[index + 1];
      prefetch(planesFrom(source, x, y));
      prefetch(planesFrom(*reference, x, y));
    }
    const Planes macroblock = planesFrom(source, place.x, place.y);
    std::array<uint8_t, kMacroblockPx> flat;
    flat.fill(meanOf(macroblock[0], kMacroblockPx));
    if (reference != nullptr) {
      const Offset neighbour = lastMotion_;
      const Match match = search(place, source[0], (*reference)[0]);
      if (match.difference <= difference(macroblock[0], {flat.data(), 0, 1})) {
        unusual += match.motion == neighbour ? 0 : 1;
        tally.add(macroblock, planesFrom(*reference, place.x + match.motion.x, place.y + match.motion.y), quarter,
                  false);
        continue;
      }
    }
    ++unusual;
    uint8_t cb = meanOf(macroblock[1], kMacroblockPx / 2);
    uint8_t cr = meanOf(macroblock[2], kMacroblockPx / 2);
    tally.add(macroblock, {{{flat.data(), 0, 0}, {&cb, 0, 0}, {&cr, 0, 0}}}, quarter, true);
  }
  Forecast forecast = tally.bits();
  for (double& bits : forecast)
    bits = (bits + unusual * kPredictionBits) * static_cast<double>(blocks.size()) / static_cast<double>(sample);
  return forecast;
}

double SizeForecast::ofStill(int block, const Planes& source, const Planes& reference, int quantizer) const {
  const auto [x, y] = placeOf(block);
  Tally tally;
  tally.add(planesFrom(source, x, y), planesFrom(reference, x, y), block + quantizer, false);
  return tally.bits()[quantizer] + kPredictionBits;
}

}  // namespace nestri
