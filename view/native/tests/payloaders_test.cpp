// SPDX-License-Identifier: Apache-2.0
// The depacketizers reassemble the output of real encoders and payloaders unchanged.
#include "native/receive/h264_units.h"
#include "native/receive/h265_units.h"
#include "native/receive/pipeline.h"
#include "native/receive/vpx_units.h"
#include "native/rtp/rtp_packet.h"

#include <doctest/doctest.h>

namespace nestri::view {
namespace {

/// Of five pictures of noise, each of which takes several packets.
std::vector<Unit> buffersOf(const std::string& launch) {
  Pipeline pipeline;
  const std::string source = "videotestsrc pattern=snow num-buffers=5 ! video/x-raw,format=I420,width=96,height=64 ! ";
  REQUIRE(pipeline.parse(source + launch + kOutlet, [](const std::string& error) { FAIL_CHECK(error); }));
  REQUIRE(pipeline.play());
  const ObjectPtr<GstElement> sink = elementOf(pipeline.get(), "out");
  std::vector<Unit> buffers;
  while (const SamplePtr sample{gst_app_sink_try_pull_sample(GST_APP_SINK(sink.get()), 30 * GST_SECOND)}) {
    GstBuffer* buffer = gst_sample_get_buffer(sample.get());
    withBytes(buffer, [&](Bytes bytes) { buffers.push_back({{bytes.begin(), bytes.end()}, isKeyFrame(buffer)}); });
  }
  return buffers;
}

/// H.264's start codes may have three bytes or four.
std::vector<uint8_t> withoutZeros(std::vector<uint8_t> bytes) {
  std::erase(bytes, 0);
  return bytes;
}

void checkUnits(auto units, const std::string& encoder, const std::string& payloader) {
  const std::vector<Unit> frames = buffersOf(encoder);
  const std::vector<Unit> packets = buffersOf(encoder + " ! " + payloader + " mtu=200");
  REQUIRE(frames.size() == 5);
  CHECK(packets.size() > 10);
  size_t count = 0;
  for (const Unit& bytes : packets) {
    const RtpPacket packet = RtpPacket::read(bytes.bytes).value();
    if (const auto unit = units.take(packet.payload, packet.isLast)) {
      const Unit& frame = frames.at(count++);
      CHECK(unit->isKeyFrame == frame.isKeyFrame);
      CHECK(withoutZeros(unit->bytes) == withoutZeros(frame.bytes));
    }
  }
  CHECK(count == frames.size());
}

TEST_CASE("view: the frames of H.264, H.265, VP8 and VP9 are those that their encoders made") {
  checkUnits(H264Units(), "x264enc tune=zerolatency threads=1 aud=false ! video/x-h264,stream-format=byte-stream",
             "rtph264pay aggregate-mode=zero-latency");
  checkUnits(H265Units(),
             "x265enc tune=zerolatency speed-preset=ultrafast log-level=none option-string=info=0:scenecut=0",
             "rtph265pay aggregate-mode=zero-latency");
  checkUnits(Vp8Units(), "vp8enc deadline=1 cpu-used=-8 lag-in-frames=0", "rtpvp8pay picture-id-mode=15-bit");
  checkUnits(Vp9Units(), "vp9enc deadline=1 cpu-used=-8 lag-in-frames=0", "rtpvp9pay picture-id-mode=15-bit");
}

}  // namespace
}  // namespace nestri::view
