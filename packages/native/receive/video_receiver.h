// SPDX-License-Identifier: Apache-2.0
// Assembles video RTP packets into decodable frames, and generates the RTCP feedback for the relay. The caller supplies
// the time. For one thread at a time.
#pragma once

#include "av1_units.h"
#include "h264_units.h"
#include "h265_units.h"
#include "meter.h"
#include "packet_order.h"
#include "rtcp.h"
#include "vpx_units.h"

#include <string>
#include <variant>

namespace nestri {

/// What an offer says of the picture.
struct VideoTrack {
  /// H264, H265, AV1, VP8 or VP9.
  std::string codec;
  uint32_t ssrc = 0;
  /// Of packets that are sent again (RFC 4588); 0 = they come as they did before.
  uint32_t resentSsrc = 0;
  /// Of header extensions; -1 = there is none.
  int captureTimeId = -1;
  int transportSeqId = -1;
};

class VideoReceiver {
 public:
  static constexpr int64_t kTickMs = 25;

  struct Outlets {
    /// A frame that can be decoded after those before it. False = it was of no use, and a key frame is wanted.
    std::function<bool(const Unit&, FrameInfo)> onFrame;
    /// All that is there of such a frame, in whole slices, while the rest is on its way. That may never come.
    std::function<void(Bytes, FrameInfo)> onSlices;
    std::function<void(Bytes)> sendRtcp;
  };
  struct Stats {
    uint64_t missedPackets = 0;
    double jitterMs = 0;
  };

  VideoReceiver(VideoTrack track, Outlets outlets, Meter& meter);

  /// Whether the packets of that source are for it. Any thread.
  [[nodiscard]] bool takes(uint32_t ssrc) const;
  /// False = it belongs to another track.
  bool takeRtp(Bytes bytes, int64_t nowUs);
  void takeRtcp(Bytes compound, int64_t nowUs);
  /// Every kTickMs.
  void tick(int64_t nowUs);

  /// How long a gap is waited for.
  void setLossTimeout(unsigned ms) { lossTimeoutMs_ = ms; }
  void requestKeyFrame();
  [[nodiscard]] Stats stats() const { return {order_.missed(), reception_.jitterMs()}; }

 private:
  void askFor(std::span<const uint16_t> missing);
  void onPacket(const RtpPacket& packet, bool isAfterGap);
  void onUnit(const Unit& unit);
  void onSlices(Bytes slices);

  const VideoTrack track_;
  const Outlets outlets_;
  Meter& meter_;
  PacketOrder order_;
  Reception reception_;
  Arrivals arrivals_;
  std::variant<H264Units, H265Units, Av1Units, Vp8Units, Vp9Units> units_;
  FrameInfo info_;
  unsigned lossTimeoutMs_ = 0;
  unsigned ticks_ = 0;
  int64_t nowMs_ = 0;
  /// When the last packet came, and the first whole slice of its frame.
  int64_t packetUs_ = 0;
  std::optional<int64_t> firstSliceUs_;
  /// Whether the last frame's slices came one after the other.
  bool areSlicesApart_ = false;
  /// Packets within this frame were given up. One that lacks its beginning is no key frame to `units_`.
  bool isFrameBroken_ = false;
  bool needsKeyFrame_ = true;
  int64_t nextKeyFrameMs_ = 0;
};

}  // namespace nestri
