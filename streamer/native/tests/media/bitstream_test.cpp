// SPDX-License-Identifier: Apache-2.0
// What happens to a hardware encoder's frames, and to its rate-control buffer.
#include "bitstream/clean_frame.h"
#include "encode/rate_buffer.h"

#include <doctest/doctest.h>

#include <string>

namespace nestri {
namespace {

using Unit = std::vector<uint8_t>;

/// A NAL unit from its bits, with spaces between the fields.
Unit unitOfBits(std::string bits) {
  std::erase(bits, ' ');
  bits += "10000000";
  Unit unit;
  for (size_t i = 0; i + 8 <= bits.size(); i += 8) {
    const int byte = std::stoi(bits.substr(i, 8), nullptr, 2);
    if (byte <= 3 && unit.size() >= 2 && unit.back() == 0 && unit[unit.size() - 2] == 0)
      unit.push_back(3);
    unit.push_back(byte);
  }
  return unit;
}

// Up to the VUI: 320x240 with one reference frame, and cropped 1920x1080 with three.
const std::string kBaselineSps = "01100111 01000010 11000000 00011111 1 1 1 1 010 0 000010100 0001111 1 1 0 ";
const std::string kHighSps = "01100111 01100100 00000000 00101010 1 010 1 1 0 0 00101 011 00100 0 0000001111000 "
                             "0000001000100 1 1 1 1 1 1 00101 ";
const std::string kBt709Signal = " 1 101 0 1 00000001 00000001 00000001 ";
/// Its zeros need emulation prevention.
const std::string kTimingInfo = " 1 " + std::string(31, '0') + "1 " + std::string(25, '0') + "1111000 1 ";
const std::string kHrdParameters = " 1 1 0000 0000 0001010 00110 1 10111 01111 00101 11000 ";
const std::string kNoReordering = " 1 1 1 1 000010000 000010000 1 ";

TEST_CASE("an SPS without a VUI gets colours and bitstream restrictions") {
  CHECK(withH264Hints(unitOfBits(kBaselineSps + "0"), {}) ==
        unitOfBits(kBaselineSps + "1 0 0" + kBt709Signal + "0 0 0 0 0" + kNoReordering + "010"));
}

TEST_CASE("an SPS like VA-API's gets colours, and keeps its restrictions") {
  const std::string before = kBaselineSps + "1 1 11111111 0000000000000001 0000000000000001 0";
  const std::string after = "0" + kTimingInfo + "0 0 1" + kNoReordering + "011";
  CHECK(withH264Hints(unitOfBits(before + "0" + after), {}) == unitOfBits(before + kBt709Signal + after));
}

TEST_CASE("an SPS like NVENC's gets restrictions for its reference frames, and keeps its colours") {
  const std::string start = kHighSps + "1 1 00000001 0" + kBt709Signal + "0" + kTimingInfo + kHrdParameters + "0 0 1";
  CHECK(h264ReferenceFrames(unitOfBits(start + "0")) == 3);
  CHECK(withH264Hints(unitOfBits(start + "0"), {.matrix = 6}) == unitOfBits(start + kNoReordering + "00100"));
}

TEST_CASE("a truncated SPS is not rewritten") {
  const Unit whole = unitOfBits(kHighSps + "1 0 0" + kBt709Signal + "0" + kTimingInfo + kHrdParameters + "0 0 1 0");
  for (size_t size = 0; size < whole.size(); ++size) {
    CHECK_FALSE(withH264Hints(Bytes(whole).first(size), {}));
    CHECK_FALSE(withH265Hints(Bytes(whole).first(size), {}));
  }
  const Unit frame{0, 0, 0, 1, 0x67, 0x42};
  CHECK(cleanFrame(frame, "h264", {}) == frame);
}

TEST_CASE("padding is removed from frames of every codec") {
  CHECK(cleanFrame(Unit{0, 0, 1, 0x41, 7, 0, 0, 1, 12, 0xFF, 0x80, 0, 0}, "h264", {}) == Unit{0, 0, 0, 1, 0x41, 7});
  CHECK(cleanFrame(Unit{0, 0, 1, 2, 1, 7, 0, 0, 1, 76, 1, 0xFF, 0x80}, "h265", {}) == Unit{0, 0, 0, 1, 2, 1, 7});
  CHECK(cleanFrame(Unit{0x12, 0, 0x7A, 2, 9, 9, 0x32, 1, 7}, "av1", {}) == Unit{0x12, 0, 0x32, 1, 7});
  CHECK(cleanFrame(Unit{0x32, 100, 7}, "av1", {}) == Unit{0x32, 100, 7});
}

TEST_CASE("a buffer whose change costs a key frame changes at a resize, or when it is outgrown") {
  CHECK(bufferBitrate(6000, 600, 8000, false) == 6000);
  CHECK(bufferBitrate(6000, 8000, 8000, false) == 6000);
  CHECK(bufferBitrate(6000, 600, 8000, true) == 600);
  CHECK(bufferBitrate(600, 1000, 8000, false) == 3000);
  CHECK(bufferBitrate(3000, 5000, 8000, false) == 8000);
}

}  // namespace
}  // namespace nestri
