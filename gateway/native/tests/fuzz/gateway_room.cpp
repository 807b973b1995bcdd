// SPDX-License-Identifier: Apache-2.0
// Fuzzes the repacking of a room's frames and Opus packets.
#include "media/audio_packer.h"
#include "media/coded_size.h"
#include "media/opus_framer.h"
#include "media/video_packer.h"
#include "native/fuzz/target.h"

namespace nestri::fuzz {

void run(Bytes input) {
  gateway::VideoPacker video({}, 256);
  gateway::AudioPacker audio({}, 0, 5);
  gateway::OpusFramer framers[] = {{false, 5}, {false, 10}, {true, 5}, {true, 10}};
  for (const auto& [kind, bytes] : split(input)) {
    if (kind >= std::size(framers)) {
      require(!video.pack({static_cast<gateway::Codec>(kind % 3), bytes}, {kind, kind % 5U}).empty());
      gateway::codedSize({static_cast<gateway::Codec>(kind % 3), bytes});
      continue;
    }
    if (const auto packet = framers[kind].take(bytes)) {
      for (const Data& datagram : audio.pack(*packet))
        require(datagram.size() <= 1400);
    }
  }
}

std::vector<Data> seeds() {
  const Data stereo{0xEC, 1, 2}, surround{0xEC, 2, 1, 2, 0xEC, 1, 3, 0xE8, 0, 0xEB, 0x41, 1, 4, 0};
  return {join({{6, {0, 0, 0, 1, 6, 1, 0, 0, 0, 1, 0x65, 2}}}),
          join({{6, {0, 0, 1, 0x67, 100, 0, 31, 0xAC, 0xB4}}, {7, {0, 0, 1, 0x42, 1, 1}}, {8, {0x0A, 2, 4, 0}}}),
          join({{0, stereo}, {0, stereo}, {0, stereo}, {1, stereo}, {1, stereo}}),
          join({{3, surround}, {3, surround}})};
}

}  // namespace nestri::fuzz
