// SPDX-License-Identifier: Apache-2.0
// Fuzzes the RTCP that a runner gets from its relay, between frames, with a socket that is sometimes full.
#include "native/fuzz/target.h"
#include "publish/video_sender.h"

namespace nestri::fuzz {

void run(Bytes input) {
  int64_t now = 0;
  size_t space = 0;
  const auto wire = [&](std::span<const Bytes> datagrams) {
    for (const Bytes datagram : datagrams)
      require(datagram.size() > 12 && datagram[0] == 0x90);
    return std::min(space, datagrams.size());
  };
  VideoSender sender({1, 96, "video0", {7, 8, 1, 5}, 65'530, 0, 2}, SrtpCipher::open(Data(30, 1)).value(), wire,
                     [&] { return now; });
  for (const auto& [kind, datagram] : split(input)) {
    now += (kind >> 4) * int64_t{30'000'000};
    space = (kind & 8) == 0 ? SIZE_MAX : 1;
    for (int i = 0; i < (kind & 7); ++i)
      sender.add({}, Data(20), true, i % 3 == 2 ? Rendition::second : Rendition::first);
    sender.flush();
    sender.flushSecond();
    if (const auto link = sender.takeRtcp(datagram).link)
      require(link->ageUs >= 0 && link->inFlightBytes >= 0 && link->receivedBytes > 0);
    (void)sender.report({now, 0});
  }
}

std::vector<Data> seeds() {
  const Data nack{0x81, 205, 0, 3, 0, 0, 0, 0, 0, 0, 0, 1, 0xFF, 0xFB, 0, 0x15};
  const Data arrivals{0x8F, 205, 0, 7, 0,    0, 0,    0, 0,    0, 0, 1, 0xFF, 0xFA, 0, 12,
                      0,    0,   1, 0, 0x20, 2, 0xC0, 2, 0xA0, 0, 4, 4, 1,    144,  4, 0};
  const Data pli{0x81, 206, 0, 2, 0, 0, 0, 0, 0, 0, 0, 1};
  const Data fir{0x84, 206, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 7, 0, 0, 0};
  const Data referenceTime{0x80, 207, 0, 4, 0, 0, 0, 0, 4, 0, 0, 2, 1, 2, 3, 4, 5, 6, 7, 8};
  return {join({{0x07, nack}, {0x17, arrivals}, {0x1F, nack}, {0x11, pli}, {0x11, fir}, {0xF1, referenceTime}})};
}

}  // namespace nestri::fuzz
