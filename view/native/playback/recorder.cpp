// SPDX-License-Identifier: Apache-2.0
#include "recorder.h"

#include <algorithm>
#include <cstdlib>

namespace nestri::view {

Recorder::~Recorder() {
  if (startNs_ >= 0)
    pipeline_.drain(GST_SECOND);
}

Result<void> Recorder::start(const Recording& recording, OnError onError) {
  // A disk that stands still loses the recording, not the game.
  const std::string source = " appsrc is-live=true format=time max-bytes=100000000 leaky-type=upstream name=";
  std::string text = "matroskamux name=mux ! filesink name=file async=false" + source +
                     "video caps=" + recording.launch + " ! mux.video_0";
  // As SURROUND_OPUS in packages/protocol/src/media/surround.ts.
  const char* layout = recording.isSurround ? "channel-mapping-family=1,channels=6,stream-count=4,coupled-count=2,"
                                              "channel-mapping=(int)<0,4,1,2,3,5>"
                                            : "channel-mapping-family=0,channels=2";
  if (recording.hasSound)
    text += source + "audio caps=\"audio/x-opus,rate=48000," + layout + "\" ! mux.audio_0";
  if (auto parsed = pipeline_.parse(text, std::move(onError)); !parsed)
    return parsed;
  g_object_set(elementOf(pipeline_.get(), "file").get(), "location", recording.path.c_str(), nullptr);
  video_ = elementOf(pipeline_.get(), "video");
  audio_ = elementOf(pipeline_.get(), "audio");
  return pipeline_.play();
}

void Recorder::addFrame(GstBuffer* frame, int64_t nowNs) {
  if (startNs_ < 0 && isKeyFrame(frame))
    startNs_ = nowNs;
  if (startNs_ >= 0)
    pushAt(video_.get(), frame, nowNs - startNs_);
}

void Recorder::addOpus(GstBuffer* packet, int64_t nowNs) {
  if (startNs_ < 0 || !audio_)
    return;
  // Sound keeps the pace at which it was sent, or the network's jitter would be heard; a new connection counts anew.
  constexpr int64_t mostApartNs = 200'000'000;
  const auto sentNs = static_cast<int64_t>(GST_BUFFER_PTS(packet));
  const int64_t pacedNs = soundNs_ + sentNs - std::exchange(soundSentNs_, sentNs);
  const int64_t arrivedNs = nowNs - startNs_;
  soundNs_ = soundNs_ > 0 && std::abs(pacedNs - arrivedNs) < mostApartNs ? std::max(soundNs_, pacedNs)
                                                                         : std::max(soundNs_, arrivedNs);
  pushAt(audio_.get(), packet, soundNs_);
}

}  // namespace nestri::view
