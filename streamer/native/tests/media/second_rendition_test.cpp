// SPDX-License-Identifier: Apache-2.0
// The second rendition: its packets beside those of the first, and its encoder.

#include <doctest/doctest.h>
#include <fcntl.h>
#include <gst/allocators/allocators.h>
#include <sys/mman.h>

#include "capture/frame_pool.h"
#include "link.h"
#include "sent.h"

using namespace nestri;
using namespace nestri::test;

TEST_CASE("the first rendition overtakes the second, and both are numbered for feedback in the order of sending") {
  Sent sent(100);
  sent.space = 0;
  sent.sender.add({}, Data(50, 7), true, Rendition::second);
  sent.sender.flushSecond();
  sent.frame(2);
  sent.space = SIZE_MAX;
  sent.sender.flushSecond();
  CHECK(sent.datagrams.empty());
  sent.sender.flush();
  sent.sender.flushSecond();
  REQUIRE(sent.datagrams.size() == 3);
  constexpr size_t kTransportSeqAt = 26;
  for (size_t i = 0; i < 3; ++i)
    CHECK(loadBe16(&sent.datagrams[i][kTransportSeqAt]) == 100 + i);
  const HarnessPtr harness = srtpdec(kSecondSsrc);
  REQUIRE(gst_harness_push(harness.get(), bufferOf(sent.datagrams[2])) == GST_FLOW_OK);
  const Data packet = dataOf(BufferPtr(gst_harness_try_pull(harness.get())));
  CHECK(loadBe16(&packet[2]) == 100);
  CHECK(Data(packet.end() - 50, packet.end()) == Data(50, 7));
}

TEST_CASE("a NACK or PLI for the second rendition concerns only it") {
  Sent sent(100);
  sent.frame(1);
  sent.sender.add({}, Data(50), true, Rendition::second);
  sent.sender.flushSecond();
  CHECK_FALSE(sent.sender.takeRtcp(feedback(205, 1, kSecondSsrc, {0, 100, 0, 0})).wantsSecondKeyFrame);
  const auto asked = sent.sender.takeRtcp(feedback(206, 1, kSecondSsrc));
  sent.sender.flushSecond();
  CHECK(asked.wantsSecondKeyFrame);
  CHECK_FALSE(asked.wantsKeyFrame);
  REQUIRE(sent.datagrams.size() == 3);
  CHECK(sent.datagrams[2] == sent.datagrams[1]);
}

TEST_CASE("a large frame of the second rendition leaves the pacer's burst to the first") {
  Sent sent(0);
  for (int i = 0; i < 200; ++i) {
    sent.sender.add({}, Data(VideoSender::kMostPayloadBytes), false, Rendition::second);
    sent.sender.flushSecond();
  }
  sent.frame(45, VideoSender::kMostPayloadBytes);
  CHECK_FALSE(sent.sender.hasQueue());
  CHECK(sent.sender.hasQueue(Rendition::second));
}

TEST_CASE("a second encoder that is missing, fails or is slow leaves the first alone") {
  SessionOptions options = smallSession();
  options.offersSecondRendition = true;
  Link link(std::move(options));
  link.start();
  const auto startBehind = [&](const std::string& element) {
    EncoderOptions encoder = nestriX264(500);
    encoder.launch = element + " ! " + encoder.launch;
    return link.session.startSecond(encoder);
  };
  link.session.second().setTarget(500, {400, 240});
  CHECK_FALSE(startBehind("no-such-element"));
  REQUIRE(startBehind("identity error-after=1"));
  REQUIRE(eventually([&] { return !link.log.all<ErrorEvent>().empty(); }));

  REQUIRE(startBehind("identity sleep-time=400000"));
  const Stats before = link.session.stats();
  REQUIRE(eventually([&] { return link.session.stats().second.framesEncoded >= 3; }));
  const Stats after = link.session.stats();
  CHECK(after.framesEncoded - before.framesEncoded > 10);
  CHECK(after.second.framesMissed - before.second.framesMissed > 10);
  CHECK(after.second.keyFrames == 1);
  for (const ErrorEvent& error : link.log.all<ErrorEvent>())
    CHECK(error.part == "second");
}

TEST_CASE("a second encoder that waits for the connection can be stopped and started again") {
  SessionOptions options = smallSession();
  options.offersSecondRendition = true;
  Link link(std::move(options));
  REQUIRE(link.session.start());
  for (uint64_t starts = 1; starts <= 3; ++starts) {
    REQUIRE(link.session.startSecond(x264(500)));
    REQUIRE(eventually([&] { return link.session.stats().second.keyFrames == starts; }));
    link.session.second().stop();
  }
}

TEST_CASE("the second encoder keeps a DMA-BUF in use while it reads it, and leaves its file open") {
  const SessionOptions options = smallSession();
  const FramePool format(options.widthPx, options.heightPx, options.framerateFps);
  const int file = memfd_create("frame", MFD_CLOEXEC);
  REQUIRE(ftruncate(file, static_cast<off_t>(format.info().size)) == 0);
  const ObjectPtr<GstAllocator> allocator(gst_dmabuf_allocator_new());
  const MemoryPtr memory(gst_dmabuf_allocator_alloc(allocator.get(), file, format.info().size));
  BufferPtr frame(gst_buffer_new());
  gst_buffer_append_memory(frame.get(), gst_memory_ref(memory.get()));
  GST_BUFFER_PTS(frame.get()) = 0;

  EventLog log;
  const EventSink events = log.sink();
  const Timeline timeline;
  FrameSlot captured(options.framerateFps);
  VideoUplink uplink({}, timeline, nullptr);
  uplink.close();
  SecondRendition second(options, timeline, captured, events);
  // This encoder keeps the last frame, to compare the next one with.
  REQUIRE(second.start(nestriX264(500), uplink));
  captured.put({std::move(frame), share(format.caps())});
  captured.clear();
  REQUIRE(eventually([&] { return second.stats().keyFrames == 1; }));
  CHECK(GST_MINI_OBJECT_REFCOUNT_VALUE(memory.get()) == 2);
  second.stop();
  CHECK(GST_MINI_OBJECT_REFCOUNT_VALUE(memory.get()) == 1);
  CHECK(fcntl(file, F_GETFD) >= 0);
}
