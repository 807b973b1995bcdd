// SPDX-License-Identifier: Apache-2.0
// Video and audio datagrams, read as an app reads them.
#include "media/audio_packer.h"
#include "media/opus_framer.h"
#include "media/size_gate.h"
#include "media/video_packer.h"

#include <doctest/doctest.h>
#include <opus_multistream.h>

#include <cmath>
#include <numeric>

namespace nestri::gateway {

namespace {

std::vector<Data> packetsOf(const Frame& frame, Parity parity = {}) {
  std::vector<Data> packets = VideoPacker({}, 272).pack(frame, parity);
  Cipher cipher(EVP_aes_128_gcm(), {});
  for (Data& packet : packets) {
    REQUIRE(cipher.open(packet.data(), std::span(packet).subspan(16)));
    packet.erase(packet.begin(), packet.begin() + 32);
  }
  return packets;
}

Frame frameOfHex(Codec codec, const std::string& hex) {
  Frame frame{codec};
  for (size_t at = 0; at < hex.size(); at += 2)
    frame.bytes.push_back(std::stoi(hex.substr(at, 2), nullptr, 16));
  return frame;
}

TEST_CASE("a key frame of another size is held back, but not for good") {
  // From x264, x265 and SVT-AV1. The first two are cropped on both sides.
  for (Frame frame : {frameOfHex(Codec::h264, "000000016764001facd940d83fe69e10"),
                      frameOfHex(Codec::h265, "0000000142010101600000030090000003000003005aa006b201e9d5e595"),
                      frameOfHex(Codec::av1, "12000a0c0200002566355f18d5f30080")}) {
    CHECK(SizeGate(CodedSize{854, 484}).admits(frame, 0));
    SizeGate gate(CodedSize{854, 480});
    CHECK_FALSE(gate.admits(frame, 0));
    CHECK_FALSE(gate.admits(frame, 5'000'000));
    CHECK(gate.admits(frame, 6'000'000));
    frame.bytes.resize(10);
    CHECK_FALSE(codedSize(frame).has_value());
  }
}

TEST_CASE("each parity packet repairs a lost video packet") {
  Frame frame{Codec::av1, Data(1000)};
  std::iota(frame.bytes.begin(), frame.bytes.end(), 0);
  const std::vector<Data> packets = packetsOf(frame);
  REQUIRE(packets.size() == 4 + 2);
  for (const int row : {0, 1}) {
    Data repaired = packets[4 + row];
    for (size_t at = 0; at < repaired.size(); ++at) {
      for (const int i : {0, 1, 2})
        repaired[at] ^= gf_mul(packets[i][at], gf_inv((2 + i) ^ row));
      repaired[at] = gf_mul(repaired[at], (2 + 3) ^ row);
    }
    CHECK(std::ranges::equal(Bytes(repaired).subspan(32), Bytes(packets[3]).subspan(32)));
    CHECK(repaired[24] == 3);
  }
}

TEST_CASE("frames of any size fit four blocks, whose headers give the number of parity packets") {
  for (const size_t pieces : {1, 212, 213, 849, 1016, 1017, 4092}) {
    const std::vector<Data> packets = packetsOf({Codec::av1, Data(256 * pieces - 8)});
    CHECK(loadLe16(&packets.at(0)[36]) == 256);
    size_t found = 0, at = 0;
    for (int block = 0; block <= packets[0][27] >> 6; ++block) {
      const uint32_t info = loadLe32(&packets.at(at)[28]);
      const size_t data = info >> 22, parity = (data * (info >> 4 & 0xFF) + 99) / 100;
      CHECK((parity == 0 || data + parity <= 255));
      found += data;
      at += data + parity;
    }
    CHECK(found == pieces);
    CHECK(at == packets.size());
  }
  CHECK(packetsOf({Codec::av1, Data(256 * 4092 - 7)}).empty());
  CHECK(packetsOf({Codec::av1, Data(9)}, {0, 0}).size() == 1);
}

TEST_CASE("SEI and delimiters are dropped") {
  const auto check = [](Codec codec, uint8_t delimiter, uint8_t sei, uint8_t slice) {
    const Data packet = packetsOf({codec, {0, 0, 0, 1, delimiter, 0, 0, 0, 1, sei, 5, 0, 0, 0, 1, slice, 8}, true})[0];
    CHECK(Data(&packet[32], &packet[47]) == Data{1, 0, 0, 2, 14, 0, 0, 0, 0, 0, 0, 1, slice, 8, 0});
  };
  check(Codec::h264, 9, 6, 0x65);
  check(Codec::h265, 35 << 1, 39 << 1, 19 << 1);
}

TEST_CASE("four audio packets get parity if they have one size") {
  AudioPacker packer({}, 0, 5);
  std::vector<Data> last;
  uint8_t sum = 0;
  for (const uint8_t factor : {0xc7, 0xa7, 0x0d, 0x6c}) {
    last = packer.pack(Data(AudioPacker::kMaxOpusBytes));
    sum ^= gf_mul(factor, last[0].back());
  }
  CHECK(last.at(2).back() == sum);
  CHECK(last[2].size() == 1400);
  for (const size_t size : {20, 20, 40, 20})
    CHECK(packer.pack(Data(size)).size() == 1);
  CHECK(packer.pack(Data(AudioPacker::kMaxOpusBytes + 1)).empty());
}

/// 100 ms with a tone on the last channel, as the app decodes it.
std::vector<int16_t> heard(int channels, int kbps, int appMs) {
  constexpr int roomMs = 5;
  constexpr uint8_t mapping[] = {0, 1, 2, 3, 4, 5};
  const int coupled = channels == 6 ? 2 : 1, streams = channels - coupled;
  auto* encoder = opus_multistream_encoder_create(48'000, channels, streams, coupled, mapping,
                                                  OPUS_APPLICATION_RESTRICTED_LOWDELAY, nullptr);
  auto* decoder = opus_multistream_decoder_create(48'000, channels, streams, coupled, mapping, nullptr);
  opus_multistream_encoder_ctl(encoder, OPUS_SET_VBR(0));
  opus_multistream_encoder_ctl(encoder, OPUS_SET_BITRATE(1000 * kbps));
  const size_t perMs = size_t{48} * channels;
  std::vector<int16_t> tone(100 * perMs), sound(tone.size());
  for (int i = channels - 1; i < std::ssize(tone); i += channels)
    tone[i] = static_cast<int16_t>(10'000 * std::sin(0.05 * i / channels));
  OpusFramer framer(channels == 6, appMs);
  std::vector<Data> packets;
  for (int ms = 0; ms < 100; ms += roomMs) {
    Data packet(4000);
    packet.resize(opus_multistream_encode(encoder, &tone[ms * perMs], 48 * roomMs, packet.data(), 4000));
    if (const auto whole = framer.take(packet))
      packets.push_back(*whole);
  }
  REQUIRE(packets.size() == 100 / appMs);
  for (size_t i = 0; i < packets.size(); ++i) {
    const int size = static_cast<int>(packets[i].size()), samples = 48 * appMs;
    CHECK(size == packets[0].size());
    CHECK(opus_multistream_decode(decoder, packets[i].data(), size, &sound[i * appMs * perMs], samples, 0) == samples);
  }
  opus_multistream_encoder_destroy(encoder);
  opus_multistream_decoder_destroy(decoder);
  return sound;
}

TEST_CASE("joined Opus packets decode to the same samples") {
  for (const auto& [channels, kbps] : {std::pair{2, 128}, {2, 500}, {6, 320}, {6, 1500}})
    CHECK(heard(channels, kbps, 10) == heard(channels, kbps, 5));
}

TEST_CASE("Opus of 10 ms fits only an app that wants 10 ms") {
  const Data packet{0xF4, 1, 2};
  CHECK(OpusFramer(false, 10).take(packet) == packet);
  CHECK_FALSE(OpusFramer(false, 5).take(packet));
  CHECK(OpusFramer(false, 5).isTooLong(packet));
}

}  // namespace

}  // namespace nestri::gateway
