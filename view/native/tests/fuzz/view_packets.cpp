// SPDX-License-Identifier: Apache-2.0
// Fuzzes the RTP and RTCP that the window gets from a relay: headers, order, retransmissions and feedback.
#include "native/fuzz/target.h"
#include "native/receive/video_receiver.h"

namespace nestri::fuzz {

void run(Bytes input) {
  Meter meter;
  const auto onRtcp = [](Bytes message) {
    require(message.size() <= 1200 && message.size() == 4 + size_t{4} * loadBe16(&message[2]));
  };
  VideoReceiver receiver({"H264", 1, 2, 7, 5},
                         {[](const Unit&, FrameInfo) { return true; }, [](Bytes, auto) {}, onRtcp}, meter);
  receiver.setLossTimeout(100);
  int64_t nowUs = 0;
  for (const auto& [kind, datagram] : split(input)) {
    nowUs += (kind >> 2) * 5'000;
    if ((kind & 1) != 0)
      receiver.takeRtcp(datagram, nowUs);
    else
      receiver.takeRtp(datagram, nowUs);
    if ((kind & 2) != 0)
      receiver.tick(nowUs);
  }
}

std::vector<Data> seeds() {
  const auto packet = [](uint8_t ssrc, uint8_t seq, const Data& payload) {
    Data bytes{0x90, 0xE0, 0,    seq, 0,   0,    0, seq, 0, 0, 0, ssrc, 0xBE, 0xDE,
               0,    3,    0x51, 0,   seq, 0x77, 1, 2,   3, 4, 5, 6,    7,    8};
    bytes.insert(bytes.end(), payload.begin(), payload.end());
    return bytes;
  };
  Data senderReport{0x80, 200, 0, 6, 0, 0, 0, 1};
  senderReport.resize(28, 1);
  return {join({{2, packet(1, 1, {24, 0, 2, 0x67, 1, 0, 2, 0x65, 0x80})},
                {6, packet(1, 4, {0x41, 1})},
                {6, packet(2, 5, {0, 2, 0x41, 1})},
                {7, senderReport},
                {0xFE, packet(1, 6, {0x41, 1})}})};
}

}  // namespace nestri::fuzz
