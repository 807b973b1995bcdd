// SPDX-License-Identifier: Apache-2.0
// Video packets, checked against GStreamer's RTP, SRTP and depayloader.

#include <doctest/doctest.h>

#include <gst/check/gstharness.h>
#include <gst/rtp/rtp.h>

#include <algorithm>
#include <utility>

#include "common/caps_edit.h"
#include "common/timeline.h"
#include "native/rtp/h264_payloads.h"
#include "native/rtp/rtp_packet.h"
#include "native/rtp/srtp_reader.h"
#include "sent.h"

using namespace nestri;
using namespace nestri::test;

namespace {

/// With the start code of GStreamer's depayloader. It has ones and zeros, as start codes do.
Data nal(uint8_t header, size_t bytes) {
  Data unit{0, 0, 0, 1, header};
  for (size_t i = 1; i < bytes; ++i)
    unit.push_back(i + 1 == bytes ? 0x80 : static_cast<uint8_t>(i % 3));
  return unit;
}

Data joined(std::initializer_list<Data> parts) {
  Data all;
  for (const Data& part : parts)
    all.insert(all.end(), part.begin(), part.end());
  return all;
}

}  // namespace

TEST_CASE("libsrtp decrypts each packet, also where the numbers roll over, and each has the frame's extensions") {
  Sent sent(65'500);
  sent.sender.beginFrame({.ns = 2'000'000'000, .ntp = 0x1122334455667788});
  sent.frame(70, VideoSender::kMostPayloadBytes);
  CHECK(sent.batches == std::vector<size_t>{32, 32, 3});
  sent.drain();
  const HarnessPtr harness = srtpdec();
  for (size_t i = 0; i < 70; ++i) {
    REQUIRE(gst_harness_push(harness.get(), bufferOf(sent.datagrams.at(i))) == GST_FLOW_OK);
    const BufferPtr packet(gst_harness_try_pull(harness.get()));
    REQUIRE(packet);
    CHECK(gst_buffer_get_size(packet.get()) <= 1200);
    GstRTPBuffer rtp = GST_RTP_BUFFER_INIT;
    REQUIRE(gst_rtp_buffer_map(packet.get(), GST_MAP_READ, &rtp));
    CHECK(gst_rtp_buffer_get_seq(&rtp) == (65'500 + i) % 65'536);
    CHECK(gst_rtp_buffer_get_timestamp(&rtp) == 181'000);
    CHECK(gst_rtp_buffer_get_payload_type(&rtp) == 96);
    CHECK((gst_rtp_buffer_get_marker(&rtp) != FALSE) == (i == 69));
    const auto extension = [&](guint8 id) {
      gpointer data = nullptr;
      guint size = 0;
      REQUIRE(gst_rtp_buffer_get_extension_onebyte_header(&rtp, id, 0, &data, &size));
      return std::string(static_cast<const char*>(data), size);
    };
    CHECK(extension(7) == "\x11\x22\x33\x44\x55\x66\x77\x88");
    CHECK(extension(8) == std::string(3, 0));
    CHECK(loadBe16(reinterpret_cast<const uint8_t*>(extension(5).data())) == gst_rtp_buffer_get_seq(&rtp));
    CHECK(extension(1) == "video0");
    CHECK(dataOf(BufferPtr(gst_rtp_buffer_get_payload_buffer(&rtp))) ==
          joined({{static_cast<uint8_t>(i)}, Data(VideoSender::kMostPayloadBytes - 1, 0xAB)}));
    gst_rtp_buffer_unmap(&rtp);
  }
}

TEST_CASE("what the relay misses is sent again as it was, unless it is forgotten or was never sent") {
  Sent sent(65'530);
  sent.frame(20);
  const std::vector<Data> first = std::exchange(sent.datagrams, {});
  // 65,535 and the first and the 14th after it; the 16th is still to come.
  const Data nack = feedback(205, 1, kSsrc, {0xFF, 0xFF, 0xA0, 0x01});
  CHECK_FALSE(sent.sender.takeRtcp(joined({feedback(201, 0, 0), nack})).wantsKeyFrame);
  CHECK(sent.datagrams == std::vector{first[5], first[6], first[19]});
  sent.datagrams.clear();
  CHECK_FALSE(sent.sender.takeRtcp(nack).wantsKeyFrame);
  CHECK_MESSAGE(sent.datagrams.empty(), "the first retransmission is still on its way");
  sent.now += VideoSender::kKeptNs + 1;
  CHECK_FALSE(sent.sender.takeRtcp(nack).wantsKeyFrame);
  CHECK_FALSE(sent.sender.takeRtcp(feedback(205, 1, kSsrc + 1, {0, 100, 0, 0})).wantsKeyFrame);
  CHECK(sent.datagrams.empty());
}

TEST_CASE("a frame of 1,000 packets is paced, and waits for a full socket without loss") {
  Sent sent(0);
  sent.space = 100;
  sent.frame(1000, VideoSender::kMostPayloadBytes);
  CHECK(sent.datagrams.size() == 67);
  for (; sent.now < 50 * kMs; sent.now += kMs)
    sent.sender.flush();
  CHECK(sent.datagrams.size() == 100);
  sent.space = SIZE_MAX;
  sent.drain();
  REQUIRE(sent.datagrams.size() == 1000);
  for (size_t i = 0; i < 1000; ++i)
    CHECK(loadBe16(&sent.datagrams[i][2]) == i);
  // 833 packets at 80 Mbit/s.
  CHECK(sent.now / kMs == doctest::Approx(150).epsilon(0.02));
}

TEST_CASE("at 80 Mbit/s a frame hardly waits, and a packet can be sent again for a second") {
  Sent sent(0);
  int64_t waitedNs = 0;
  for (int64_t frame = 0; frame < 119; ++frame) {
    const int64_t start = sent.now = frame * 1000 * kMs / 120;
    sent.frame(70, VideoSender::kMostPayloadBytes);
    sent.drain();
    waitedNs = sent.now - start;
  }
  CHECK(waitedNs <= kMs / 2);
  CHECK_FALSE(sent.sender.takeRtcp(feedback(205, 1, kSsrc, {0, 0, 0, 0})).wantsKeyFrame);
  sent.drain();
  CHECK(sent.datagrams.back() == sent.datagrams.front());
}

TEST_CASE("transport-wide feedback becomes a report of delay, loss and bytes in flight") {
  Sent sent(65'534);
  sent.frame(30);
  const auto bytes = static_cast<int64_t>(sent.datagrams[0].size());
  sent.now = 40 * kMs;
  // From 65,534 on, 23 packets, at 64 ms. A run of 2; one bit each for 14, of which the first 12 are lost; two bits
  // each for 7, of which the last has a long delta.
  const Data body{0xFF, 0xFE, 0, 23, 0, 0, 1, 0, 0x20, 2, 0x80, 3, 0xC0, 2, 4, 4, 4, 4, 1, 144};
  const auto report = sent.sender.takeRtcp(feedback(205, 15, kSsrc, body)).link;
  REQUIRE(report);
  const auto [delayUs, arrivedUs, ageUs, received, lost, inFlight, media] = *report;
  CHECK(std::vector{delayUs, arrivedUs, ageUs} == std::vector<int64_t>{65'000, 168'000, 40'000});
  CHECK(std::vector{received, lost, inFlight, media} == std::vector{5 * bytes, 18 * bytes, 7 * bytes, 30 * bytes});
  sent.now += 100 * kMs;
  CHECK_FALSE_MESSAGE(sent.sender.takeRtcp(feedback(205, 15, kSsrc, body)).link, "a repeated message says nothing");
}

TEST_CASE("retransmissions stay within what arrived lately, and stop while a queue grows") {
  LinkMeter meter;
  const auto resendable = [&](int64_t nowUs) {
    int count = 0;
    while (count < 1000 && meter.mayResend(1000, nowUs))
      ++count;
    return count;
  };
  uint16_t seq = 0;
  const auto deliver = [&](int packets, int64_t nowUs, int64_t delayUs) {
    for (int i = 0; i < packets; ++i) {
      meter.sent(seq, 1000, true, nowUs - delayUs);
      meter.arrived(seq++, nowUs);
    }
    REQUIRE(meter.endFeedback(nowUs));
  };
  CHECK_MESSAGE(resendable(0) == 1000, "a receiver without feedback has no budget");
  deliver(100, 50'000, 15'000);
  CHECK(resendable(50'000) == 112);
  deliver(100, 200'000, 115'000);
  CHECK(resendable(200'000) == 0);
  CHECK(resendable(350'000) > 50);
  CHECK_MESSAGE(resendable(9'000'000) >= 11, "a still picture is repaired too");
}

TEST_CASE("a report answers the relay's reference time, which tells it the round trip") {
  Sent sent(0);
  CHECK_FALSE(
      sent.sender.takeRtcp(Data{0x80, 207, 0, 4, 0, 0, 0, 9, 4, 0, 0, 2, 1, 2, 3, 4, 5, 6, 7, 8}).wantsKeyFrame);
  sent.now += 500 * kMs;
  const BufferPtr report(bufferOf(sent.sender.report({})));
  REQUIRE(gst_rtcp_buffer_validate(report.get()));
  GstRTCPBuffer rtcp = GST_RTCP_BUFFER_INIT;
  GstRTCPPacket packet;
  REQUIRE(gst_rtcp_buffer_map(report.get(), GST_MAP_READ, &rtcp));
  REQUIRE((gst_rtcp_buffer_get_first_packet(&rtcp, &packet) && gst_rtcp_packet_move_to_next(&packet)));
  guint32 ssrc = 0, time = 0, delay = 0;
  REQUIRE(
      (gst_rtcp_packet_xr_first_rb(&packet) && gst_rtcp_packet_xr_get_dlrr_block(&packet, 0, &ssrc, &time, &delay)));
  CHECK(std::vector{ssrc, time, delay} == std::vector<guint32>{9, 0x03040506, 0x8000});
  gst_rtcp_buffer_unmap(&rtcp);
}

TEST_CASE("a key frame is wanted by a PLI and by each new FIR of this stream, and not by what is cut off") {
  Sent sent(0);
  const Data pli = feedback(206, 1, kSsrc);
  CHECK(sent.sender.takeRtcp(joined({feedback(201, 0, 0), pli})).wantsKeyFrame);
  CHECK_FALSE(sent.sender.takeRtcp(feedback(206, 1, kSsrc + 1)).wantsKeyFrame);
  const auto fir = [](uint8_t number) { return feedback(206, 4, 0, {1, 2, 3, 4, number, 0, 0, 0}); };
  CHECK(sent.sender.takeRtcp(fir(0)).wantsKeyFrame);
  CHECK_FALSE(sent.sender.takeRtcp(fir(0)).wantsKeyFrame);
  CHECK(sent.sender.takeRtcp(fir(1)).wantsKeyFrame);
  for (size_t size = 0; size < pli.size(); ++size)
    CHECK_FALSE(sent.sender.takeRtcp(Data(pli.begin(), pli.begin() + size)).wantsKeyFrame);
}

TEST_CASE("a sender report ties the wall clock to the timestamps, and counts what was sent") {
  Sent sent(65'535);
  sent.frame(3);
  const BufferPtr report(bufferOf(sent.sender.report({.ns = 1'000'000'000, .ntp = 77})));
  REQUIRE(gst_rtcp_buffer_validate(report.get()));
  GstRTCPBuffer rtcp = GST_RTCP_BUFFER_INIT;
  GstRTCPPacket packet;
  REQUIRE(gst_rtcp_buffer_map(report.get(), GST_MAP_READ, &rtcp));
  REQUIRE(gst_rtcp_buffer_get_first_packet(&rtcp, &packet));
  guint64 ntp = 0;
  guint32 ssrc = 0, timestamp = 0, packets = 0, bytes = 0;
  gst_rtcp_packet_sr_get_sender_info(&packet, &ssrc, &ntp, &timestamp, &packets, &bytes);
  CHECK(std::vector<uint64_t>{ssrc, ntp, timestamp, packets, bytes} ==
        std::vector<uint64_t>{kSsrc, 77, 91'000, 3, 300});
  gst_rtcp_buffer_unmap(&rtcp);
}

TEST_CASE("view: a packet is decrypted once, in any order, and never if it was changed") {
  Sent sent(65'530);
  sent.frame(20 + SrtpReader::kWindow);
  sent.drain();
  SrtpReader reader(cipher());
  const auto numberOf = [&](const Data& datagram) {
    const auto packet = RtpPacket::read(reader.read(datagram));
    return packet && packet->payload.size() == 100 && packet->payload.back() == 0xAB ? packet->payload[0] : -1;
  };
  for (size_t at = 0; at < sent.datagrams[8].size(); ++at) {
    Data changed = sent.datagrams[8];
    CHECK(numberOf({changed.begin(), changed.begin() + at}) == -1);
    changed[at] ^= 1;
    CHECK(numberOf(changed) == -1);
  }
  // The first one comes after the roll-over, the second is from before it.
  for (const int number : {8, 2, 12, 9}) {
    CHECK(numberOf(sent.datagrams[number]) == number);
    CHECK(numberOf(sent.datagrams[number]) == -1);
  }
  CHECK(numberOf(sent.datagrams.back()) == 19);
  CHECK(numberOf(sent.datagrams[19]) == -1);
  CHECK(numberOf(sent.datagrams[20]) == 20);
}

TEST_CASE("H.264 of any size comes out of GStreamer's depayloader as it went in, in few packets") {
  constexpr size_t kMost = 100;
  const HarnessPtr harness(gst_harness_new("rtph264depay"));
  gst_harness_set_caps_str(harness.get(), "application/x-rtp,media=video,clock-rate=90000,encoding-name=H264",
                           "video/x-h264,stream-format=byte-stream,alignment=nal");
  uint16_t seq = 0;
  const auto packetsOf = [&](const Data& stream, const Data& expected) {
    std::vector<bool> lasts;
    cutH264(stream, kMost, [&](Bytes head, Bytes body, bool isLast) {
      CHECK(head.size() + body.size() <= kMost);
      lasts.push_back(isLast);
      Data header{0x80, 96, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
      storeBe<2>(&header[2], seq++);
      gst_harness_push(harness.get(),
                       bufferOf(joined({header, {head.begin(), head.end()}, {body.begin(), body.end()}})));
    });
    Data units;
    while (const BufferPtr unit{gst_harness_try_pull(harness.get())})
      units = joined({units, dataOf(unit)});
    CHECK(units == expected);
    CHECK(std::ranges::find(lasts, true) + (lasts.empty() ? 0 : 1) == lasts.end());
    return lasts.size();
  };
  for (size_t size = 2; size < 4 * kMost; ++size)
    CHECK(packetsOf(nal(0x41, size), nal(0x41, size)) == (size <= kMost ? 1 : (size - 1 + 97) / 98));
  const Data fits = joined({nal(0x41, 47), nal(0x41, 48)});
  CHECK(packetsOf(fits, fits) == 1);
  const Data tooLong = joined({nal(0x41, 48), nal(0x41, 48), nal(0x65, 150), nal(0x65, 5)});
  CHECK(packetsOf(tooLong, tooLong) == 5);
  // A delimiter, a short start code, and zeros behind a unit.
  CHECK(packetsOf({0, 0, 0, 1, 9, 0xF0, 0, 0, 1, 0x41, 0x80, 0, 0}, nal(0x41, 2)) == 1);
  CHECK(packetsOf({0, 0, 1}, {}) == 0);
}

TEST_CASE("a moment of 1970 is a moment of NTP") {
  CHECK(ntpFromUnix(0) == 2'208'988'800ULL << 32);
  CHECK(ntpFromUnix(500'000'000) == ((2'208'988'800ULL << 32) | 0x80000000ULL));
}

TEST_CASE("a source that polls faster is announced to the encoder at the frame rate") {
  const CapsPtr polled(gst_caps_from_string("video/x-raw,format=BGRx,width=8,height=8,framerate=120/1"));
  CHECK(capsText(withFramerate(polled.get(), 60).get()).find("framerate=(fraction)60/1") != std::string::npos);
}
