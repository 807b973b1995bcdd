// SPDX-License-Identifier: Apache-2.0
#include "clip_decoder.h"

#include "common/bus_watch.h"

#include <gst/app/app.h>

namespace nestri {

Result<DecodedClip> decodeClip(const std::string& launch, std::span<const BufferPtr> frames, size_t kept) {
  constexpr GstClockTime kFrameTimeout = 5 * GST_SECOND;
  const std::string text = "appsrc name=in format=time caps=" + launch +
                           " ! videoconvert ! video/x-raw,format=I420 ! appsink name=out sync=false";
  GstElement* parsed = gst_parse_launch_full(text.c_str(), nullptr, GST_PARSE_FLAG_FATAL_ERRORS, nullptr);
  if (parsed == nullptr)
    return fail("ERR_PLUGIN", "the decoder cannot be built: " + launch);
  const ObjectPtr<GstElement> pipeline(GST_ELEMENT(gst_object_ref_sink(parsed)));
  const auto named = [&](const char* name) {
    return ObjectPtr<GstElement>(gst_bin_get_by_name(GST_BIN(parsed), name));
  };
  const auto source = named("in");
  const auto sink = named("out");
  const BusWatch watch(parsed, [](const BusReport&) {});
  gst_element_set_state(parsed, GST_STATE_PLAYING);
  for (const BufferPtr& frame : frames)
    gst_app_src_push_buffer(GST_APP_SRC(source.get()), gst_buffer_ref(frame.get()));
  gst_app_src_end_of_stream(GST_APP_SRC(source.get()));

  DecodedClip clip;
  while (GstSample* sample = gst_app_sink_try_pull_sample(GST_APP_SINK(sink.get()), kFrameTimeout)) {
    // A copy, because a decoder may have few buffers.
    const SamplePtr decoded(sample);
    const BufferPtr pixels(gst_buffer_copy_deep(gst_sample_get_buffer(sample)));
    clip.frames.emplace_back(gst_sample_new(pixels.get(), gst_sample_get_caps(sample), nullptr, nullptr));
    if (clip.frames.size() > kept)
      clip.frames.pop_front();
  }
  if (const CapsPtr caps{gst_pad_get_current_caps(staticPad(named("parser").get(), "src").get())}) {
    if (const char* name = gst_structure_get_string(gst_caps_get_structure(caps.get(), 0), "colorimetry"))
      clip.colorimetry = name;
  }
  gst_element_set_state(parsed, GST_STATE_NULL);
  if (clip.frames.size() < kept)
    return fail("ERR_PIPELINE", "the stream cannot be decoded from its last key frame. " + watch.firstError());
  return clip;
}

}  // namespace nestri
