// SPDX-License-Identifier: Apache-2.0
#include "decoder.h"

#include <gst/video/video.h>

#include <utility>

namespace nestri::view {
namespace {

/// As many come at once after a gap was waited for; with more, a key frame is the quicker way to the present.
constexpr guint64 kMostWaitingFrames = 20;

/// FFmpeg's decoders keep a picture mapped for writing for as long as they refer to it, and so GStreamer copies each
/// one before it hands it on. They have stopped writing by then. This pool's pictures count as mapped for reading, and
/// are shared. No pool gives out memory again that somebody still holds.
struct NestriSharingPool {
  GstVideoBufferPool parent;
};
struct NestriSharingPoolClass {
  GstVideoBufferPoolClass parent;
};
G_DEFINE_TYPE(NestriSharingPool, nestri_sharing_pool, GST_TYPE_VIDEO_BUFFER_POOL)

gboolean mapForReading(GstVideoMeta* meta, guint plane, GstMapInfo* info, gpointer* data, gint* stride, GstMapFlags) {
  if (gst_buffer_map(meta->buffer, info, GST_MAP_READ) == FALSE)
    return FALSE;
  *data = info->data + meta->offset[plane];
  *stride = meta->stride[plane];
  return TRUE;
}

void nestri_sharing_pool_class_init(NestriSharingPoolClass* klass) {
  GST_BUFFER_POOL_CLASS(klass)->alloc_buffer = [](GstBufferPool* pool, GstBuffer** buffer,
                                                  GstBufferPoolAcquireParams* params) {
    const GstFlowReturn made =
        GST_BUFFER_POOL_CLASS(nestri_sharing_pool_parent_class)->alloc_buffer(pool, buffer, params);
    if (GstVideoMeta* meta = made == GST_FLOW_OK ? gst_buffer_get_video_meta(*buffer) : nullptr)
      meta->map = mapForReading;
    return made;
  };
}

void nestri_sharing_pool_init(NestriSharingPool*) {}

/// Says that planes may lie as they like, which saves the decoder a copy of each picture.
GstPadProbeReturn answerAllocation(GstPad*, GstPadProbeInfo* info, gpointer isFfmpeg) {
  GstQuery* query = GST_PAD_PROBE_INFO_QUERY(info);
  if (GST_QUERY_TYPE(query) != GST_QUERY_ALLOCATION)
    return GST_PAD_PROBE_OK;
  gst_query_add_allocation_meta(query, GST_VIDEO_META_API_TYPE, nullptr);
  if (isFfmpeg != nullptr) {
    const ObjectPtr<GstBufferPool> pool(
        GST_BUFFER_POOL(gst_object_ref_sink(g_object_new(nestri_sharing_pool_get_type(), nullptr))));
    // The decoder says the size.
    gst_query_add_allocation_pool(query, pool.get(), 0, 0, 0);
  }
  return GST_PAD_PROBE_HANDLED;
}

BufferPtr partOf(Bytes bytes) {
  BufferPtr part(gst_buffer_new_memdup(bytes.data(), bytes.size()));
  GST_BUFFER_FLAG_SET(part.get(), GST_BUFFER_FLAG_DELTA_UNIT);
  return part;
}

}  // namespace

Result<void> Decoder::start(const std::string& launch, OnSample onDecodedFrame, OnError onError) {
  const std::string text = "appsrc name=in is-live=true format=time max-bytes=0 caps=" + launch +
                           " ! videoconvert name=convert ! video/x-raw,format={I420,NV12}" + kOutlet;
  if (auto parsed = pipeline_.parse(text, std::move(onError)); !parsed)
    return parsed;
  source_ = elementOf(pipeline_.get(), "in");
  takesSlices_ = launch.contains("alignment=nal");
  listenTo(pipeline_.get(), std::move(onDecodedFrame));
  // Before the converter, which would take the decoder's pool for itself when it reduces 10 bits to 8.
  gst_pad_add_probe(staticPad(elementOf(pipeline_.get(), "convert").get(), "sink").get(),
                    GST_PAD_PROBE_TYPE_QUERY_DOWNSTREAM, answerAllocation, GINT_TO_POINTER(launch.contains("avdec_")),
                    nullptr);
  return pipeline_.play();
}

bool Decoder::push(GstBuffer* frame, uint32_t rtpTimestamp, int64_t arrivedNs) {
  // Two frames under one timestamp are nothing that a room sends, but a relay hands on what it gets.
  if (begun_.rtpTimestamp != rtpTimestamp || isKeyFrame(frame) || begun_.bytes >= gst_buffer_get_size(frame))
    abandon();
  needsKeyFrame_ = isBehind() || (needsKeyFrame_ && !isKeyFrame(frame));
  if (needsKeyFrame_)
    return false;
  const Begun begun = std::exchange(begun_, {});
  const BufferPtr rest(gst_buffer_copy_region(frame, GST_BUFFER_COPY_ALL, begun.bytes, -1));
  GST_BUFFER_FLAG_SET(rest.get(), GST_BUFFER_FLAG_MARKER);
  pushAt(source_.get(), rest.get(), begun.bytes > 0 ? begun.atNs : arrivedNs);
  return true;
}

void Decoder::begin(Bytes slices, uint32_t rtpTimestamp, int64_t arrivedNs) {
  if (begun_.rtpTimestamp != rtpTimestamp)
    abandon();
  // A decoder that has something to do gets more at once later, for its threads.
  if (!takesSlices_ || needsKeyFrame_ || slices.size() <= begun_.bytes || waiting() > 0)
    return;
  const Bytes more = slices.subspan(begun_.bytes);
  begun_ = {rtpTimestamp, slices.size(), begun_.bytes > 0 ? begun_.atNs : arrivedNs};
  pushAt(source_.get(), partOf(more).get(), begun_.atNs);
}

void Decoder::abandon() {
  if (begun_.bytes == 0)
    return;
  constexpr uint8_t kFiller[] = {0, 0, 0, 1, 12, 0x80};
  const BufferPtr end = partOf(kFiller);
  GST_BUFFER_FLAG_SET(end.get(), GST_BUFFER_FLAG_MARKER);
  pushAt(source_.get(), end.get(), std::exchange(begun_, {}).atNs);
  // FFmpeg would take all slices to come for those that this picture lacks. With a new stream it forgets everything.
  gst_element_send_event(source_.get(), gst_event_new_stream_start("after-loss"));
  needsKeyFrame_ = true;
}

guint64 Decoder::waiting() const {
  return gst_app_src_get_current_level_buffers(GST_APP_SRC(source_.get()));
}

bool Decoder::isBehind() const {
  return waiting() > kMostWaitingFrames;
}

Result<void> Decoder::trial(const std::string& launch, Bytes keyFrame) {
  bool hasFrame = false;
  std::string reason;
  Decoder decoder;
  const auto started = decoder.start(
      launch, [&](SamplePtr) { hasFrame = true; }, [&](std::string error) { reason = std::move(error); });
  if (started) {
    decoder.push(BufferPtr(gst_buffer_new_memdup(keyFrame.data(), keyFrame.size())).get(), 0, 0);
    decoder.pipeline_.drain(5 * GST_SECOND);
  }
  decoder.pipeline_.stop();
  if (hasFrame)
    return {};
  if (reason.empty())
    reason = started ? "it starts, but decodes no frame" : started.error().message;
  return fail("ERR_DECODER", reason);
}

}  // namespace nestri::view
