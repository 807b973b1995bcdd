// SPDX-License-Identifier: Apache-2.0
// A VideoSender on a recorded socket, with libsrtp to read its packets and RTCP to answer them.
#pragma once

#include <doctest/doctest.h>
#include <gst/check/gstharness.h>

#include "publish/video_sender.h"

namespace nestri::test {

using HarnessPtr = CPtr<GstHarness, &gst_harness_teardown>;
using Data = std::vector<uint8_t>;

constexpr uint32_t kSsrc = 0x01020304;
constexpr uint32_t kSecondSsrc = 0x05060708;
constexpr int64_t kMs = 1'000'000;

inline Data masterKey() {
  Data key(30);
  for (size_t i = 0; i < key.size(); ++i)
    key[i] = static_cast<uint8_t>(7 * i + 1);
  return key;
}

inline SrtpCipher cipher() {
  // NOLINTNEXTLINE(bugprone-unchecked-optional-access): the exception fails the test
  return SrtpCipher::open(masterKey()).value();
}

inline GstBuffer* bufferOf(Bytes bytes) {
  return gst_buffer_new_memdup(bytes.data(), bytes.size());
}

inline Data dataOf(const BufferPtr& buffer) {
  Data data;
  REQUIRE(buffer);
  withBytes(buffer.get(), [&](Bytes bytes) { data.assign(bytes.begin(), bytes.end()); });
  return data;
}

struct Sent {
  std::vector<Data> datagrams;
  std::vector<size_t> batches;
  int64_t now = 0;
  /// Datagrams that the socket still takes.
  size_t space = SIZE_MAX;
  VideoSender sender;

  explicit Sent(uint16_t firstSeq)
      : sender(
            {kSsrc,
             96,
             "video0",
             {.absCaptureTime = 7, .playoutDelay = 8, .mid = 1, .transportSeq = 5},
             firstSeq,
             1000,
             kSecondSsrc},
            cipher(),
            [this](std::span<const Bytes> batch) {
              batch = batch.first(std::min(batch.size(), space));
              space -= batch.size();
              batches.push_back(batch.size());
              for (const Bytes datagram : batch)
                datagrams.emplace_back(datagram.begin(), datagram.end());
              return batch.size();
            },
            [this] { return now; }) {}

  /// Lets time pass until all has left.
  void drain() {
    for (; sender.hasQueue(); sender.flush())
      now += kMs / 2;
  }

  /// Each payload begins with its number.
  void frame(size_t packets, size_t bytes = 100) {
    for (size_t i = 0; i < packets; ++i)
      sender.add(Data{static_cast<uint8_t>(i)}, Data(bytes - 1, 0xAB), i + 1 == packets);
    sender.flush();
  }
};

/// libsrtp, with the same key.
inline HarnessPtr srtpdec(uint32_t ssrc = kSsrc) {
  const ObjectPtr<GstElement> element = makeElement("srtpdec");
  HarnessPtr harness(gst_harness_new_with_element(element.get(), "rtp_sink", "rtp_src"));
  const BufferPtr key(bufferOf(masterKey()));
  GstCaps* caps = gst_caps_from_string("application/x-srtp,srtp-cipher=aes-128-icm,srtp-auth=hmac-sha1-80,"
                                       "srtcp-cipher=aes-128-icm,srtcp-auth=hmac-sha1-80");
  gst_caps_set_simple(caps, "ssrc", G_TYPE_UINT, ssrc, "srtp-key", GST_TYPE_BUFFER, key.get(), nullptr);
  gst_harness_set_src_caps(harness.get(), caps);
  return harness;
}

inline Data feedback(uint8_t type, uint8_t format, uint32_t ssrc, const Data& rest = {}) {
  Data message(12 + rest.size());
  message[0] = 0x80 | format;
  message[1] = type;
  message[3] = static_cast<uint8_t>(2 + rest.size() / 4);
  storeBe<4>(&message[8], ssrc);
  std::ranges::copy(rest, message.begin() + 12);
  return message;
}

}  // namespace nestri::test
