// SPDX-License-Identifier: Apache-2.0
#include "frame_encoder.h"

#include <x264.h>

#include <utility>

namespace nestri {
namespace {

/// More make Chromium's decoder slower, and each one costs bits.
constexpr int kSlices = 4;
// Where deblocking is worth its time; ADR 13 has the measurements.
/// Smaller frames are mostly pixel art, whose edges it blurs.
constexpr int kDeblockFromPixels = 960 * 540;
/// Finer quantizers leave no visible blocks.
constexpr int kDeblockFromQuantizer = 24;
/// At 50 frames/s and more, the time counts more.
constexpr double kDeblockFromIntervalMs = 24;

x264_image_t imageOf(const Planes& planes) {
  const bool sharesPlane = planes[1].stepBytes == 2;
  x264_image_t image{.i_csp = sharesPlane ? X264_CSP_NV12 : X264_CSP_I420, .i_plane = sharesPlane ? 2 : 3};
  for (int plane = 0; plane < image.i_plane; ++plane) {
    image.plane[plane] = planes[plane].first;
    image.i_stride[plane] = static_cast<int>(planes[plane].strideBytes);
  }
  return image;
}

/// x264 keeps its pictures as NV12.
Planes planesOf(const x264_image_t& image) {
  return {{{image.plane[0], image.i_stride[0], 1},
           {image.plane[1], image.i_stride[1], 2},
           {image.plane[1] + 1, image.i_stride[1], 2}}};
}

}  // namespace

FrameEncoder::FrameEncoder(const Options& options) : options_(options), still_(options.grid), forecast_(options.grid) {}

FrameEncoder::~FrameEncoder() {
  if (x264_ != nullptr)
    x264_encoder_close(x264_);
}

std::unique_ptr<FrameEncoder> FrameEncoder::open(const Options& options) {
  x264_param_t settings;
  if (x264_param_default_preset(&settings, options.preset.c_str(), "zerolatency") < 0)
    return nullptr;
  settings.i_log_level = X264_LOG_ERROR;
  settings.i_width = options.grid.widthPx;
  settings.i_height = options.grid.heightPx;
  settings.i_fps_num = static_cast<uint32_t>(options.framerateNumerator);
  settings.i_fps_den = static_cast<uint32_t>(options.framerateDenominator);
  settings.vui.i_colorprim = options.colours.primaries;
  settings.vui.i_transfer = options.colours.transfer;
  settings.vui.i_colmatrix = options.colours.matrix;
  settings.vui.b_fullrange = options.colours.isFullRange ? 1 : 0;
  settings.vui.i_sar_width = settings.vui.i_sar_height = 1;
  settings.i_keyint_max = X264_KEYINT_MAX_INFINITE;
  settings.i_scenecut_threshold = 0;
  settings.analyse.b_mb_info = 1;
  // Only with a constant quantizer does x264 leave out its look-ahead. It then keeps those of single pictures within
  // what it would give to key frames and to reordered ones: 20 below and above, with these factors.
  settings.rc.i_rc_method = X264_RC_CQP;
  settings.rc.i_qp_constant = options.constant > 0 ? options.constant : (kFinestQuantizer + kQuantizers - 1) / 2;
  settings.rc.f_ip_factor = settings.rc.f_pb_factor = 10;
  settings.i_threads = options.threads;
  if (options.threads == 1) {
    settings.i_slice_count = kSlices;
    settings.nalu_process = &onUnit;
  }
  if (x264_param_apply_profile(&settings, "baseline") < 0)
    return nullptr;
  std::unique_ptr<FrameEncoder> encoder(new FrameEncoder(options));
  encoder->alwaysDeblocks_ = settings.b_deblocking_filter != 0;
  encoder->x264_ = x264_encoder_open(&settings);
  return encoder->x264_ != nullptr ? std::move(encoder) : nullptr;
}

void FrameEncoder::onUnit(x264_t* x264, x264_nal_t* unit, void* self) {
  auto& encoder = *static_cast<FrameEncoder*>(self);
  // Its version and settings as text.
  if (unit->i_type == NAL_SEI)
    return;
  // As much as x264.h asks for.
  const size_t most = encoder.unitBytes_ + static_cast<size_t>(unit->i_payload) * 3 / 2 + 5 + 64;
  encoder.units_.resize(std::max(encoder.units_.size(), most));
  x264_nal_encode(x264, encoder.units_.data() + encoder.unitBytes_, unit);
  encoder.unitBytes_ += static_cast<size_t>(unit->i_payload);
  if (unit->i_type != NAL_SLICE && unit->i_type != NAL_SLICE_IDR)
    return;
  encoder.frameBytes_ += encoder.unitBytes_;
  (*encoder.sink_)({encoder.units_.data(), std::exchange(encoder.unitBytes_, 0)},
                   unit->i_last_mb + 1 == encoder.options_.grid.blocks());
}

FrameEncoder::Plan FrameEncoder::plan(const Frame& frame) {
  const bool isKeyFrame = frame.before == nullptr;
  const std::span<const int> changed = still_.compare(frame.source, frame.before);
  if (options_.constant > 0)
    return {options_.constant, 0};
  const RateControl::Plan rate =
      rate_.plan({.forecast = forecast_.of(changed, frame.source, isKeyFrame ? nullptr : &decoded_),
                  .isKeyFrame = isKeyFrame,
                  .lineBits = 1000.0 * frame.bitrateKbps * options_.framerateDenominator / options_.framerateNumerator,
                  .finest = still_.nextRound(options_.finest)});
  double stillBits = 0;
  still_.release(rate.quantizer, [&](int block) {
    if (stillBits >= rate.spareBits)
      return false;
    stillBits += forecast_.ofStill(block, frame.source, decoded_, rate.quantizer);
    return true;
  });
  return {rate.quantizer, stillBits};
}

void FrameEncoder::chooseDeblocking(double intervalMs, int quantizer) {
  meanIntervalMs_ += (std::min(intervalMs, 2 * kDeblockFromIntervalMs) - meanIntervalMs_) / 8;
  const bool deblocks = options_.grid.widthPx * options_.grid.heightPx >= kDeblockFromPixels &&
                        quantizer >= kDeblockFromQuantizer && meanIntervalMs_ >= kDeblockFromIntervalMs;
  if (alwaysDeblocks_ || std::exchange(deblocks_, deblocks) == deblocks)
    return;
  // Each slice header says it, so the change needs no key frame.
  x264_param_t settings;
  x264_encoder_parameters(x264_, &settings);
  settings.b_deblocking_filter = deblocks ? 1 : 0;
  x264_encoder_reconfig(x264_, &settings);
}

bool FrameEncoder::encode(const Frame& frame, const Sink& sink) {
  const Planes& source = frame.source;
  const auto [quantizer, stillBits] = plan(frame);
  chooseDeblocking(frame.intervalMs, quantizer);
  x264_picture_t in;
  x264_picture_init(&in);
  // x264 skips blocks that are marked as constant, unless the quantizer is finer than in the frame before.
  static_assert(X264_MBINFO_CONSTANT == 1);
  in.prop.mb_info = still_.kept().data();
  in.img = imageOf(quantizer < quantizer_ ? still_.withKept(source, decoded_, quantizer) : source);
  in.i_type = frame.before == nullptr ? X264_TYPE_IDR : X264_TYPE_P;
  in.i_qpplus1 = quantizer + 1;
  in.i_pts = frames_++;
  in.opaque = this;
  quantizer_ = quantizer;

  sink_ = &sink;
  frameBytes_ = 0;
  x264_picture_t out;
  x264_nal_t* units = nullptr;
  int count = 0;
  const int bytes = x264_encoder_encode(x264_, &units, &count, &in, &out);
  if (bytes <= 0)
    return false;
  if (options_.threads > 1) {
    frameBytes_ = static_cast<size_t>(bytes);
    sink({units[0].p_payload, frameBytes_}, true);
  }
  decoded_ = planesOf(out.img);
  rate_.spent(8.0 * static_cast<double>(frameBytes_), stillBits);
  return true;
}

}  // namespace nestri
