// SPDX-License-Identifier: Apache-2.0
// x264 with a rate control of our own: docs/adr/0013-x264-without-its-look-ahead.md. Constrained baseline as a byte
// stream; each picture comes out before the next one goes in. For one thread.
#pragma once

#include "rate_control.h"
#include "size_forecast.h"
#include "still_blocks.h"

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

struct x264_t;
struct x264_nal_t;

namespace nestri {

/// Between them x264 takes a quantizer for each picture.
inline constexpr int kFinestQuantizer = 11;

class FrameEncoder {
 public:
  /// What players need to get the colours right, by the numbers of H.273.
  struct Colours {
    int primaries = 2;
    int transfer = 2;
    int matrix = 2;
    bool isFullRange = false;
  };
  struct Options {
    Grid grid;
    int framerateNumerator;
    int framerateDenominator;
    Colours colours;
    std::string preset;
    /// With one, slices are handed on as they are made. Several make one slice each, and end together.
    int threads;
    /// No picture gets a lower quantizer; at least kFinestQuantizer.
    int finest;
    /// The quantizer of all pictures, whatever they take; 0 = by the bitrate.
    int constant = 0;
  };
  /// A slice, or several; with the parameter sets before the first one of a key frame.
  using Sink = std::function<void(std::span<const uint8_t> bytes, bool isLast)>;
  struct Frame {
    Planes source;
    /// The picture of the last call, which must not have been written to. Null asks for a key frame.
    const Planes* before;
    int bitrateKbps;
    /// Since the frame before; 0 = not known.
    double intervalMs = 0;
  };

  /// Null where x264 refuses the options.
  static std::unique_ptr<FrameEncoder> open(const Options& options);
  ~FrameEncoder();
  FrameEncoder(const FrameEncoder&) = delete;
  FrameEncoder& operator=(const FrameEncoder&) = delete;

  /// Calls `sink` on this thread. False where x264 fails.
  bool encode(const Frame& frame, const Sink& sink);
  /// The last picture as a decoder has it.
  [[nodiscard]] const Planes& decoded() const { return decoded_; }
  [[nodiscard]] int quantizer() const { return quantizer_; }

 private:
  explicit FrameEncoder(const Options& options);
  struct Plan {
    int quantizer;
    /// As forecast for the still blocks that get sharper.
    double stillBits;
  };
  Plan plan(const Frame& frame);
  void chooseDeblocking(double intervalMs, int quantizer);
  static void onUnit(x264_t* x264, x264_nal_t* unit, void* self);

  const Options options_;
  x264_t* x264_ = nullptr;
  StillBlocks still_;
  SizeForecast forecast_;
  RateControl rate_;
  Planes decoded_{};
  int quantizer_ = 0;
  int64_t frames_ = 0;
  double meanIntervalMs_ = 0;
  /// The preset's choice.
  bool alwaysDeblocks_ = false;
  bool deblocks_ = false;
  // Of the frame that is being encoded.
  const Sink* sink_ = nullptr;
  std::vector<uint8_t> units_;
  size_t unitBytes_ = 0;
  size_t frameBytes_ = 0;
};

}  // namespace nestri
