// SPDX-License-Identifier: Apache-2.0
#include "chip.h"

#include <x264.h>
#include <x265.h>

#include <algorithm>
#include <cmath>
#include <span>

namespace {

constexpr int kConstantQuantizer = 26;
/// With a shorter minimum distance, x264 and x265 would turn a requested intra frame into an IDR frame.
constexpr int kMinIdrDistance = 1 << 28;

class H264Chip final : public Chip {
 public:
  explicit H264Chip(const ChipSettings& settings) {
    x264_param_t parameters = parametersOf(settings);
    encoder_.reset(x264_encoder_open(&parameters));
  }

  void setRate(const ChipSettings& settings) override {
    x264_param_t parameters = parametersOf(settings);
    x264_encoder_reconfig(encoder_.get(), &parameters);
  }

  ByteStream parameterSets() override {
    x264_nal_t* units = nullptr;
    int count = 0;
    x264_encoder_headers(encoder_.get(), &units, &count);
    return join(units, count);
  }

  ByteStream encode(const Nv12Frame& frame, FrameType type) override {
    x264_picture_t input;
    x264_picture_t output;
    x264_picture_init(&input);
    input.img = {X264_CSP_NV12, 2, {frame.pitchBytes, frame.pitchBytes}, {frame.luma, frame.chroma}};
    input.i_pts = frames_++;
    if (type != FrameType::predicted)
      input.i_type = type == FrameType::idr ? X264_TYPE_IDR : X264_TYPE_I;
    x264_nal_t* units = nullptr;
    int count = 0;
    x264_encoder_encode(encoder_.get(), &units, &count, &input, &output);
    return join(units, count);
  }

 private:
  static x264_param_t parametersOf(const ChipSettings& settings) {
    x264_param_t parameters;
    x264_param_default_preset(&parameters, "ultrafast", "zerolatency");
    parameters.i_log_level = X264_LOG_NONE;
    parameters.i_threads = 1;
    parameters.i_csp = X264_CSP_NV12;
    parameters.i_width = settings.widthPx;
    parameters.i_height = settings.heightPx;
    parameters.i_fps_num = settings.framerateFps;
    parameters.i_fps_den = 1;
    parameters.i_keyint_max = X264_KEYINT_MAX_INFINITE;
    parameters.i_keyint_min = kMinIdrDistance;
    parameters.rc.i_rc_method = settings.bitrateKbps > 0 ? X264_RC_ABR : X264_RC_CQP;
    parameters.rc.i_qp_constant = kConstantQuantizer;
    parameters.rc.i_bitrate = parameters.rc.i_vbv_max_bitrate = settings.bitrateKbps;
    parameters.rc.i_vbv_buffer_size = settings.bufferKbit > 0 ? settings.bufferKbit : settings.bitrateKbps;
    parameters.rc.i_qp_min = settings.minQuantizer;
    return parameters;
  }

  static ByteStream join(const x264_nal_t* units, int count) {
    ByteStream stream;
    for (const x264_nal_t& unit : std::span(units, count)) {
      if (unit.i_type != NAL_SEI)
        stream.insert(stream.end(), unit.p_payload, unit.p_payload + unit.i_payload);
    }
    return stream;
  }

  std::unique_ptr<x264_t, decltype(&x264_encoder_close)> encoder_{nullptr, &x264_encoder_close};
  int64_t frames_ = 0;
};

class H265Chip final : public Chip {
 public:
  explicit H265Chip(const ChipSettings& settings) : settings_(settings) {
    x265_param_default_preset(&parameters_, "ultrafast", "zerolatency");
    parameters_.logLevel = X265_LOG_NONE;
    x265_param_parse(&parameters_, "pools", "none");
    parameters_.sourceWidth = settings.widthPx;
    parameters_.sourceHeight = settings.heightPx;
    parameters_.fpsNum = settings.framerateFps;
    parameters_.fpsDenom = 1;
    parameters_.keyframeMax = -1;
    parameters_.keyframeMin = kMinIdrDistance;
    parameters_.bOpenGOP = 0;
    parameters_.bRepeatHeaders = 1;
    parameters_.bEmitInfoSEI = 0;
    parameters_.rc.rateControlMode = X265_RC_CQP;
    encoder_.reset(x265_encoder_open(&parameters_));
  }

  void setRate(const ChipSettings& settings) override { settings_ = settings; }

  ByteStream parameterSets() override {
    x265_nal* units = nullptr;
    uint32_t count = 0;
    x265_encoder_headers(encoder_.get(), &units, &count);
    return join(units, count);
  }

  ByteStream encode(const Nv12Frame& frame, FrameType type) override {
    // x265 takes only planar input.
    const int chromaWidth = parameters_.sourceWidth / 2;
    ByteStream u;
    ByteStream v;
    for (int y = 0; y < parameters_.sourceHeight / 2; ++y) {
      for (int x = 0; x < chromaWidth; ++x) {
        u.push_back(frame.chroma[y * frame.pitchBytes + 2 * x]);
        v.push_back(frame.chroma[y * frame.pitchBytes + 2 * x + 1]);
      }
    }
    x265_picture input;
    x265_picture_init(&parameters_, &input);
    std::ranges::copy(std::initializer_list<void*>{frame.luma, u.data(), v.data()}, input.planes);
    std::ranges::copy(std::initializer_list<int>{frame.pitchBytes, chromaWidth, chromaWidth}, input.stride);
    input.pts = frames_++;
    input.forceqp = static_cast<int>(quantizer_) + 1;
    if (type != FrameType::predicted)
      input.sliceType = type == FrameType::idr ? X265_TYPE_IDR : X265_TYPE_I;
    x265_nal* units = nullptr;
    uint32_t count = 0;
    x265_encoder_encode(encoder_.get(), &units, &count, &input, nullptr);
    ByteStream unit = join(units, count);
    if (settings_.bitrateKbps > 0)
      followRate(unit.size());
    return unit;
  }

 private:
  /// x265's own rate control does not follow a changed bitrate here, so each frame's size corrects the next quantizer.
  void followRate(size_t frameBytes) {
    constexpr double kFinest = 20;
    constexpr double kCoarsest = 51;
    constexpr double kMaxStep = 3;
    const double kbps = static_cast<double>(frameBytes) * 8 / 1000 * settings_.framerateFps;
    const double step = std::clamp(2 * std::log2(kbps / settings_.bitrateKbps), -kMaxStep, kMaxStep);
    quantizer_ = std::clamp(quantizer_ + step, kFinest, kCoarsest);
  }

  static ByteStream join(const x265_nal* units, uint32_t count) {
    ByteStream stream;
    for (const x265_nal& unit : std::span(units, count))
      stream.insert(stream.end(), unit.payload, unit.payload + unit.sizeBytes);
    return stream;
  }

  ChipSettings settings_;
  double quantizer_ = kConstantQuantizer;
  x265_param parameters_{};
  std::unique_ptr<x265_encoder, decltype(&x265_encoder_close)> encoder_{nullptr, &x265_encoder_close};
  int64_t frames_ = 0;
};

}  // namespace

std::unique_ptr<Chip> openChip(Codec codec, const ChipSettings& settings) {
  if (codec == Codec::h264)
    return std::make_unique<H264Chip>(settings);
  return std::make_unique<H265Chip>(settings);
}

void padTo(ByteStream& unit, Codec codec, size_t sizeBytes) {
  const ByteStream header =
      codec == Codec::h264 ? ByteStream{0, 0, 1, NAL_FILLER} : ByteStream{0, 0, 1, NAL_UNIT_FILLER_DATA << 1, 1};
  if (unit.size() + header.size() >= sizeBytes)
    return;
  unit.insert(unit.end(), header.begin(), header.end());
  unit.resize(sizeBytes, 0xFF);
  unit.back() = 0x80;
}
