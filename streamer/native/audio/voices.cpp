// SPDX-License-Identifier: Apache-2.0
#include "voices.h"

#include <gst/app/gstappsrc.h>

#include <utility>

namespace nestri {
namespace {

constexpr size_t kMostVoices = 16;
/// A packet holds 20 ms. What the sink does not take in time is old.
constexpr const char* kSource =
    "appsrc name=voice is-live=true format=time do-timestamp=true max-buffers=5 max-bytes=0 leaky-type=downstream "
    "caps=audio/x-opus,rate=48000,channels=1,channel-mapping-family=0 ! ";

}  // namespace

bool Voices::play(std::string_view viewer, std::span<const uint8_t> packet) {
  if (launch_.empty())
    return false;
  auto found = voices_.find(viewer);
  if (found == voices_.end()) {
    if (voices_.size() >= kMostVoices)
      return false;
    GstElement* made =
        gst_parse_launch_full((kSource + launch_).c_str(), nullptr, GST_PARSE_FLAG_FATAL_ERRORS, nullptr);
    if (made == nullptr)
      return false;
    Voice voice{ObjectPtr<GstElement>(GST_ELEMENT(gst_object_ref_sink(made))), {}};
    voice.source.reset(gst_bin_get_by_name(GST_BIN(made), "voice"));
    change(share(made), GST_STATE_PLAYING);
    found = voices_.emplace(std::string(viewer), std::move(voice)).first;
  }
  GstBuffer* buffer = gst_buffer_new_memdup(packet.data(), packet.size());
  return gst_app_src_push_buffer(GST_APP_SRC(found->second.source.get()), buffer) == GST_FLOW_OK;
}

void Voices::leave(std::string_view viewer) {
  if (const auto found = voices_.find(viewer); found != voices_.end()) {
    change(std::move(found->second.pipeline), GST_STATE_NULL);
    voices_.erase(found);
  }
}

void Voices::clear() {
  while (!voices_.empty())
    leave(voices_.begin()->first);
  thread_.reset();
}

void Voices::change(ObjectPtr<GstElement> pipeline, GstState state) {
  if (!thread_)
    thread_.emplace();
  thread_->post([pipeline = std::move(pipeline), state] { gst_element_set_state(pipeline.get(), state); });
}

}  // namespace nestri
