// SPDX-License-Identifier: Apache-2.0
// A pipeline built from gst-launch text, with callbacks for its output. No callback runs after its destructor.
#pragma once

#include "native/base/bytes.h"
#include "native/base/error.h"
#include "native/base/signals.h"

#include <gst/app/app.h>

#include <atomic>
#include <functional>

namespace nestri {

using OnSample = std::function<void(SamplePtr)>;
using OnError = std::function<void(std::string)>;

/// Hands on at once: nothing waits for a clock.
inline constexpr const char* kOutlet = " ! appsink name=out sync=false async=false enable-last-sample=false";

inline ObjectPtr<GstElement> elementOf(GstElement* bin, const char* name) {
  return ObjectPtr<GstElement>(gst_bin_get_by_name(GST_BIN(bin), name));
}

/// Calls back for each sample at the kOutlet of `bin`, on its streaming thread.
inline void listenTo(GstElement* bin, OnSample onSample) {
  GstAppSinkCallbacks callbacks{};
  callbacks.new_sample = [](GstAppSink* sink, gpointer data) {
    if (SamplePtr sample{gst_app_sink_pull_sample(sink)})
      fromC<OnSample>(data)(std::move(sample));
    return GST_FLOW_OK;
  };
  gst_app_sink_set_callbacks(GST_APP_SINK(elementOf(bin, "out").get()), &callbacks,
                             shareWithC(std::make_shared<OnSample>(std::move(onSample))), releaseFromC<OnSample>);
}

inline bool isKeyFrame(GstBuffer* unit) {
  return !GST_BUFFER_FLAG_IS_SET(unit, GST_BUFFER_FLAG_DELTA_UNIT);
}

/// Gives an appsrc the same memory at another time.
inline void pushAt(GstElement* source, GstBuffer* buffer, int64_t atNs) {
  GstBuffer* timed = gst_buffer_copy(buffer);
  GST_BUFFER_PTS(timed) = GST_BUFFER_DTS(timed) = static_cast<GstClockTime>(atNs);
  GST_BUFFER_FLAG_UNSET(timed, GST_BUFFER_FLAG_DISCONT);
  gst_app_src_push_buffer(GST_APP_SRC(source), timed);
}

class Pipeline {
 public:
  ~Pipeline() { stop(); }

  /// `onError` hears of the first error: the others follow from it.
  Result<void> parse(const std::string& text, OnError onError) {
    GError* raw = nullptr;
    GstElement* parsed =
        gst_parse_launch_full(("pipeline. ( " + text + " )").c_str(), nullptr, GST_PARSE_FLAG_FATAL_ERRORS, &raw);
    const ErrorPtr error(raw);
    if (parsed == nullptr)
      return fail("ERR_PLUGIN", error ? error->message : text);
    pipeline_.reset(GST_ELEMENT(gst_object_ref_sink(parsed)));
    onError_ = std::move(onError);
    gst_bus_set_sync_handler(GST_ELEMENT_BUS(parsed), &Pipeline::onMessage, this, nullptr);
    return {};
  }

  [[nodiscard]] GstElement* get() const { return pipeline_.get(); }

  Result<void> play() {
    if (gst_element_set_state(get(), GST_STATE_PLAYING) == GST_STATE_CHANGE_FAILURE)
      return fail("ERR_GSTREAMER", "it does not start");
    return {};
  }

  /// Lets everything through that is on its way.
  void drain(GstClockTime within) {
    gst_element_send_event(get(), gst_event_new_eos());
    if (GstMessage* end = gst_bus_timed_pop(GST_ELEMENT_BUS(get()), within))
      gst_message_unref(end);
  }

  void stop() {
    isSilent_ = true;
    if (pipeline_)
      gst_element_set_state(get(), GST_STATE_NULL);
  }

 private:
  static GstBusSyncReply onMessage(GstBus*, GstMessage* message, gpointer data) {
    auto& self = *static_cast<Pipeline*>(data);
    if (GST_MESSAGE_TYPE(message) == GST_MESSAGE_EOS)
      return GST_BUS_PASS;
    if (GST_MESSAGE_TYPE(message) == GST_MESSAGE_ERROR && !self.isSilent_.exchange(true)) {
      GError* raw = nullptr;
      gst_message_parse_error(message, &raw, nullptr);
      self.onError_(ErrorPtr(raw)->message);
      return GST_BUS_PASS;
    }
    gst_message_unref(message);
    return GST_BUS_DROP;
  }

  OnError onError_;
  std::atomic<bool> isSilent_{false};
  ObjectPtr<GstElement> pipeline_;
};

}  // namespace nestri
