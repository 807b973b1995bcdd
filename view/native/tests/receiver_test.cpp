// SPDX-License-Identifier: Apache-2.0
// Frame assembly from RTP packets, and the RTCP feedback sent to the relay.
#include "native/receive/video_receiver.h"
#include "native/rtp/av1_payloader.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>

namespace nestri::view {
namespace {

using Octets = std::vector<uint8_t>;

constexpr uint8_t kSsrc = 7, kResentSsrc = 8, kTransportSeqId = 5;
const Octets kSequenceSet{0x67, 1}, kUpperKey{0x65, 0x88}, kLowerKey{0x65, 0x01}, kSlice{0x41, 0x88};
const Octets kKeyFrame{24, 0, 2, 0x67, 1, 0, 2, 0x65, 0x88};

uint8_t high(int value) {
  return static_cast<uint8_t>(value >> 8);
}

uint8_t low(int value) {
  return static_cast<uint8_t>(value);
}

std::string hexOf(Bytes bytes) {
  std::string text;
  for (const uint8_t byte : bytes)
    text += {"0123456789abcdef"[byte >> 4], "0123456789abcdef"[byte & 15]};
  return text;
}

/// Mostly small numbers, which are flags and sizes that lead further than others.
Octets noiseOf(std::minstd_rand& random, size_t mostBytes) {
  Octets noise(random() % mostBytes);
  std::ranges::generate(noise, [&] { return static_cast<uint8_t>(random() % (random() % 2 ? 5 : 256)); });
  return noise;
}

struct Line {
  explicit Line(const char* codec = "H264")
      : receiver({codec, kSsrc, kResentSsrc, 7, kTransportSeqId},
                 {[this](const Unit& unit, FrameInfo info) {
                    said += (unit.isKeyFrame ? "key " : "frame ") + std::to_string(info.rtpTimestamp) + "; ";
                    return true;
                  },
                  [this](Bytes slices, FrameInfo) { said += "slices " + hexOf(slices) + "; "; },
                  [this](Bytes message) { hear(message); }},
                 meter) {
    receiver.setLossTimeout(100);
  }

  void hear(Bytes message) {
    REQUIRE(message.size() == 4 * (loadBe16(&message[2]) + 1));
    REQUIRE(message.size() < 1200);
    REQUIRE(loadBe32(&message[8]) == kSsrc);
    const std::string body = hexOf(message.subspan(12));
    if (message[1] == 201)
      reports += body;
    else if (message[1] == 206)
      said += "pli; ";
    else if (message[0] == 0x81)
      said += "nack " + body + "; ";
    else
      arrivals += body + " ";
  }

  static Octets packet(int seq, int timestamp, const Octets& payload, bool isLast = true, uint8_t ssrc = kSsrc) {
    Octets bytes{0x80, low(isLast ? 0xE0 : 0x60), high(seq), low(seq), 0, 0, high(timestamp), low(timestamp), 0, 0, 0,
                 ssrc};
    bytes.insert(bytes.end(), payload.begin(), payload.end());
    return bytes;
  }

  void send(int seq, int timestamp, const Octets& payload, bool isLast = true) {
    CHECK(receiver.takeRtp(packet(seq, timestamp, payload, isLast), nowUs));
  }

  void resend(int seq, int timestamp, Octets payload) {
    payload.insert(payload.begin(), {high(seq), low(seq)});
    CHECK(receiver.takeRtp(packet(999, timestamp, payload, true, kResentSsrc), nowUs));
  }

  /// Padding of mediasoup's own stream, with the connection's number behind another extension.
  void probe(int transportSeq, int64_t atUs) {
    const Octets bytes{0x90,
                       127,
                       0,
                       0,
                       0,
                       0,
                       0,
                       0,
                       0,
                       0,
                       high(1234),
                       low(1234),
                       0xBE,
                       0xDE,
                       0,
                       2,
                       0x10,
                       9,
                       0,
                       kTransportSeqId << 4 | 1,
                       high(transportSeq),
                       low(transportSeq),
                       0,
                       0};
    CHECK(receiver.takeRtp(bytes, atUs));
  }

  void wait(int ticks) {
    for (int i = 0; i < ticks; ++i)
      receiver.tick(nowUs += 1000 * VideoReceiver::kTickMs);
  }

  /// Frames and requests since the last call.
  std::string heard() { return std::exchange(said, {}); }

  Meter meter;
  int64_t nowUs = 0;
  std::string said, reports, arrivals;
  VideoReceiver receiver;
};

TEST_CASE_FIXTURE(Line, "view: slices are told as they come where they come apart, and never after a gap") {
  const Octets lower{0x41, 0x01};
  int seq = 0;
  const auto frame = [&](int timestamp, int64_t apartUs) {
    send(++seq, timestamp, kSlice, false);
    nowUs += apartUs;
    send(++seq, timestamp, {0x5C, 0x81, 0x01}, false);
    send(++seq, timestamp, {0x5C, 0x41, 0x02}, false);
    send(++seq, timestamp, lower);
    return heard();
  };
  send(seq, 1, kKeyFrame);
  CHECK(frame(2, 2000) == "key 1; frame 2; ");
  CHECK(frame(3, 100) == "slices 000000014188; slices 00000001418800000001410102; frame 3; ");
  CHECK(frame(4, 2000) == "frame 4; ");
  ++seq;
  frame(5, 2000);
  wait(5);
  CHECK_FALSE(heard().contains("slices"));
}

TEST_CASE_FIXTURE(Line, "view: frames that come in order never wait, and sound is left to others") {
  send(65535, 1, kKeyFrame);
  send(0, 2, kSlice);
  send(0, 2, kSlice);
  CHECK(heard() == "key 1; frame 2; ");
  CHECK_FALSE(receiver.takeRtp(packet(1, 3, kSlice, true, 9), nowUs));
}

TEST_CASE_FIXTURE(Line, "view: a gap is asked for at once and again, and what waited behind it is not lost") {
  send(65534, 1, kKeyFrame);
  send(2, 5, kSlice);
  CHECK(heard() == "key 1; nack ffff0003; ");
  resend(0, 3, kSlice);
  resend(0, 3, kSlice);
  wait(1);
  CHECK(heard() == "nack ffff0002; ");
  resend(65535, 2, kSlice);
  CHECK(heard() == "frame 2; frame 3; ");
  send(1, 4, kSlice);
  wait(8);
  CHECK(heard() == "frame 4; frame 5; ");
  // The one that was only overtaken does not count.
  CHECK(receiver.stats().missedPackets == 2);
}

TEST_CASE_FIXTURE(Line, "view: after a gap that stays, nothing is shown until a whole key frame has come") {
  send(1, 1, kKeyFrame);
  send(3, 3, kSlice);
  wait(3);
  heard();
  wait(1);
  send(4, 4, kSlice);
  CHECK(heard() == "pli; ");
  send(5, 5, kKeyFrame, false);
  send(7, 5, kLowerKey);
  wait(10);
  CHECK(heard().find("key") == std::string::npos);
  send(8, 6, kSlice);
  send(9, 7, kKeyFrame);
  CHECK(heard() == "pli; key 7; ");
}

TEST_CASE_FIXTURE(Line, "view: a key frame right behind a gap is enough, and so it is where the numbers begin anew") {
  send(1, 1, kKeyFrame);
  send(3, 3, kKeyFrame);
  wait(4);
  CHECK(heard().ends_with("nack 00020000; key 3; "));
  send(30'000, 4, kSlice);
  send(30'001, 5, kKeyFrame);
  CHECK(heard() == "pli; key 5; ");
}

TEST_CASE_FIXTURE(Line, "view: the relay hears when each packet came, also one that it was told as lost") {
  probe(65535, 64'000 + 250);
  probe(1, 64'000 + 250 + 100'000);
  wait(2);
  // From 65535, three packets, reference 1, report 0; a short delta, none and a long one; 1 and 400 quarters of a ms.
  CHECK(std::exchange(arrivals, {}) == "ffff000300000100d200010190000000 ");
  wait(2);
  CHECK(arrivals.empty());
  probe(0, 192'000);
  wait(2);
  CHECK(arrivals == "0000000200000301d80000ff91000000 ");
}

TEST_CASE_FIXTURE(Line, "view: a sender report is answered with loss, jitter and its own time") {
  for (const int seq : {1, 2})
    send(seq, 0, kSlice);
  send(4, 1600, kSlice);
  const Octets report{0x80, 200, 0, 6, 0, 0, 0, kSsrc, 0, 0, 0xAB, 0xCD, 0xEF, 0x01,
                      0,    0,   0, 0, 0, 0, 0, 0,     0, 0, 0,    0,    0,    0};
  receiver.takeRtcp(report, nowUs);
  // A quarter is lost, which is one; 4 is the highest; a sixteenth of 1600 is the jitter.
  CHECK(std::exchange(reports, {}) == "40000001"
                                      "00000004"
                                      "00000064"
                                      "abcdef01"
                                      "00000001");
  wait(40);
  CHECK(reports == "00000001"
                   "00000004"
                   "00000064"
                   "abcdef01"
                   "00010000");
}

TEST_CASE("view: whatever comes as a packet, the next key frame is shown") {
  const std::pair<const char*, Octets> keyFrames[] = {
      {"H264", kKeyFrame}, {"AV1", {0x18, 0x08, 1}}, {"VP8", {0x10, 0}}, {"VP9", {0x08, 0}}};
  std::minstd_rand random;
  for (const auto& [codec, keyFrame] : keyFrames) {
    Line line(codec);
    for (int i = 0; i < 4000; ++i) {
      Octets bytes = Line::packet(i + static_cast<int>(random() % 9), i / 3, noiseOf(random, 24), random() % 2,
                                  random() % 8 ? kSsrc : kResentSsrc);
      bytes[0] |= random() % 2 ? 0 : low(static_cast<int>(random()) & 0x31);
      line.receiver.takeRtp(bytes, line.nowUs);
      line.receiver.takeRtcp(noiseOf(random, 64), line.nowUs);
      if (i % 50 == 0) {
        line.probe(static_cast<int>(random()), line.nowUs);
        line.wait(1);
      }
    }
    line.send(4010, 5000, keyFrame);
    line.wait(5);
    CHECK_MESSAGE(line.heard().ends_with("key 5000; "), codec);
  }
}

TEST_CASE("view: a key frame with parameter sets before each slice is one frame, and its second half alone is no key") {
  H264Units units;
  for (const Octets& nal : {kSequenceSet, kUpperKey, kSequenceSet})
    CHECK_FALSE(units.take(nal, false));
  const auto whole = units.take(kLowerKey, true).value();
  CHECK(whole.isKeyFrame);
  CHECK(hexOf(whole.bytes) == "000000016701"
                              "000000016588"
                              "000000016501");
  units.take(kSequenceSet, false);
  CHECK_FALSE(units.take(kLowerKey, true).value().isKeyFrame);
  CHECK_FALSE(units.take(kUpperKey, true).value().isKeyFrame);
}

TEST_CASE("view: H.264's fragments are joined, and are nothing without the first or the last") {
  const Octets first{0x5C, 0x81, 0xAA}, middle{0x5C, 0x01, 0xBB}, last{0x5C, 0x41, 0xCC};
  H264Units units;
  units.take(middle, false);
  CHECK_FALSE(units.take(last, true));
  CHECK_FALSE(units.take(first, true));
  units.take(first, false);
  units.take(middle, false);
  CHECK(hexOf(units.take(last, true).value().bytes) == "0000000141aabbcc");
}

TEST_CASE("view: descriptors of VP8 and VP9 are left out, with all that they may have") {
  Vp8Units vp8;
  vp8.take(Octets{0x90, 0xF0, 0x81, 2, 3, 4, 0xA0}, false);
  const Unit first = vp8.take(Octets{0x80, 0x80, 2, 0xB1}, true).value();
  CHECK((first.isKeyFrame && hexOf(first.bytes) == "a0b1"));
  CHECK_FALSE(vp8.take(Octets{0x10, 0xA1}, true).value().isKeyFrame);
  CHECK_FALSE(vp8.take(Octets{0x00, 0xA0}, true));

  Vp9Units vp9;
  // A long picture id, layers, one size and a group of one picture with one reference.
  const Unit key = vp9.take(Octets{0xAE, 0x81, 2, 0, 3, 0x18, 5, 0, 2, 0xD0, 1, 0x04, 1, 0xA0}, true).value();
  CHECK((key.isKeyFrame && hexOf(key.bytes) == "a0"));
  // Flexible, with two references.
  const Unit next = vp9.take(Octets{0xDC, 2, 0x03, 0x04, 0xB0}, true).value();
  CHECK((!next.isKeyFrame && hexOf(next.bytes) == "b0"));
}

TEST_CASE("view: AV1 is put together as it was taken apart, whatever came before") {
  Octets unit{0x12, 0, 0x0A, 2, 7, 7, 0x32, 0xE8, 0x07};
  unit.resize(unit.size() + 1000, 9);
  const auto payloads = av1Payloads(unit, 300, true);
  Av1Units units;
  std::minstd_rand random;
  for (int i = 1; i <= 20'000; ++i)
    units.take(noiseOf(random, 12), i % 2 == 0);
  CHECK_FALSE(units.take(payloads.back(), true));
  std::optional<Unit> whole;
  for (const Octets& payload : payloads)
    whole = units.take(payload, &payload == &payloads.back());
  CHECK(whole.value().isKeyFrame);
  CHECK(whole.value().bytes == unit);
}

}  // namespace
}  // namespace nestri::view
