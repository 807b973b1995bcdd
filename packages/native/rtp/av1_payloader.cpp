// SPDX-License-Identifier: Apache-2.0
#include "av1_payloader.h"

#include "leb128.h"
#include "native/base/gst_ptr.h"

#include <gst/rtp/rtp.h>

#include <algorithm>
#include <optional>

namespace nestri {
namespace {

// Of the AV1 specification, 5.3 and 6.2.2.
constexpr uint8_t kHasExtension = 0x04;
constexpr uint8_t kHasSize = 0x02;
constexpr int kTemporalDelimiter = 2;
constexpr int kTileList = 8;
constexpr int kPadding = 15;

// Of the payload format, 4.4: the first byte of each packet.
constexpr uint8_t kContinues = 0x80;
constexpr uint8_t kIsContinued = 0x40;
constexpr uint8_t kNewSequence = 0x08;

/// Sizes of elements in a packet take two bytes at most: a packet is shorter than 16 KiB.
constexpr size_t kSizeBytes = 2;

int typeOf(uint8_t header) {
  return header >> 3 & 0x0F;
}

/// The OBUs that receivers want, without their sizes. Nothing where the unit cannot be read.
std::vector<std::vector<uint8_t>> obusOf(std::span<const uint8_t> unit) {
  std::vector<std::vector<uint8_t>> obus;
  while (!unit.empty()) {
    const uint8_t header = unit.front();
    const size_t headerBytes = (header & kHasExtension) != 0 ? 2 : 1;
    if (unit.size() < headerBytes)
      return {};
    std::vector<uint8_t> obu(unit.begin(), unit.begin() + static_cast<ptrdiff_t>(headerBytes));
    obu[0] = static_cast<uint8_t>(header & ~kHasSize);
    unit = unit.subspan(headerBytes);
    uint64_t size = unit.size();
    if ((header & kHasSize) != 0) {
      const auto declared = readLeb128(unit);
      if (!declared || *declared > unit.size())
        return {};
      size = *declared;
    }
    obu.insert(obu.end(), unit.begin(), unit.begin() + static_cast<ptrdiff_t>(size));
    unit = unit.subspan(size);
    const int type = typeOf(header);
    if (type != kTemporalDelimiter && type != kTileList && type != kPadding)
      obus.push_back(std::move(obu));
  }
  return obus;
}

}  // namespace

std::vector<std::vector<uint8_t>> av1Payloads(std::span<const uint8_t> unit, size_t capacity, bool isKeyFrame) {
  std::vector<std::vector<uint8_t>> payloads;
  // All elements carry their sizes, so that the number of elements may stay open (0).
  std::vector<uint8_t> payload{isKeyFrame ? kNewSequence : uint8_t{0}};
  const auto finish = [&](bool isContinued) {
    if (isContinued)
      payload[0] |= kIsContinued;
    payloads.push_back(std::move(payload));
    payload = {isContinued ? kContinues : uint8_t{0}};
  };
  for (const auto& obu : obusOf(unit)) {
    std::span<const uint8_t> left(obu);
    while (!left.empty()) {
      // A piece of a few bytes is not worth its header.
      if (payload.size() > 1 && payload.size() + kSizeBytes + 8 > capacity)
        finish(false);
      const size_t bytes = std::min(left.size(), capacity - payload.size() - kSizeBytes);
      writeLeb128(payload, bytes);
      payload.insert(payload.end(), left.begin(), left.begin() + static_cast<ptrdiff_t>(bytes));
      left = left.subspan(bytes);
      if (!left.empty())
        finish(true);
    }
  }
  if (payload.size() > 1)
    payloads.push_back(std::move(payload));
  return payloads;
}

}  // namespace nestri

// GObject wants C names.
struct NestriAv1Pay {
  GstRTPBasePayload parent;
};
struct NestriAv1PayClass {
  GstRTPBasePayloadClass parent;
};

G_DEFINE_TYPE(NestriAv1Pay, nestri_av1_pay, GST_TYPE_RTP_BASE_PAYLOAD)

static void nestri_av1_pay_init(NestriAv1Pay* /*self*/) {}

static gboolean setCaps(GstRTPBasePayload* self, GstCaps* /*caps*/) {
  gst_rtp_base_payload_set_options(self, "video", TRUE, "AV1", 90000);
  return gst_rtp_base_payload_set_outcaps(self, nullptr);
}

static GstFlowReturn handleBuffer(GstRTPBasePayload* self, GstBuffer* raw) {
  const nestri::BufferPtr buffer(raw);
  GstMapInfo map;
  if (gst_buffer_map(raw, &map, GST_MAP_READ) == FALSE)
    return GST_FLOW_ERROR;
  const bool isKeyFrame = !GST_BUFFER_FLAG_IS_SET(raw, GST_BUFFER_FLAG_DELTA_UNIT);
  const guint capacity = gst_rtp_buffer_calc_payload_len(GST_RTP_BASE_PAYLOAD_MTU(self), 0, 0);
  const auto payloads = nestri::av1Payloads({map.data, map.size}, capacity, isKeyFrame);
  gst_buffer_unmap(raw, &map);
  if (payloads.empty())
    return GST_FLOW_OK;
  GstBufferList* packets = gst_buffer_list_new_sized(static_cast<guint>(payloads.size()));
  for (size_t i = 0; i < payloads.size(); ++i) {
    GstBuffer* packet = gst_rtp_base_payload_allocate_output_buffer(self, static_cast<guint>(payloads[i].size()), 0, 0);
    GstRTPBuffer rtp = GST_RTP_BUFFER_INIT;
    gst_rtp_buffer_map(packet, GST_MAP_WRITE, &rtp);
    std::copy(payloads[i].begin(), payloads[i].end(), static_cast<uint8_t*>(gst_rtp_buffer_get_payload(&rtp)));
    gst_rtp_buffer_set_marker(&rtp, i + 1 == payloads.size() ? TRUE : FALSE);
    gst_rtp_buffer_unmap(&rtp);
    GST_BUFFER_PTS(packet) = GST_BUFFER_PTS(raw);
    GST_BUFFER_DTS(packet) = GST_BUFFER_DTS(raw);
    if (!isKeyFrame)
      GST_BUFFER_FLAG_SET(packet, GST_BUFFER_FLAG_DELTA_UNIT);
    gst_buffer_list_add(packets, packet);
  }
  return gst_rtp_base_payload_push_list(self, packets);
}

static void nestri_av1_pay_class_init(NestriAv1PayClass* klass) {
  GstElementClass* element = GST_ELEMENT_CLASS(klass);
  gst_element_class_set_static_metadata(element, "RTP AV1 payloader", "Codec/Payloader/Network/RTP",
                                        "AV1 in RTP packets", "Nestri on Kubernetes");
  nestri::addPadTemplate(element, GST_PAD_SINK, "video/x-av1,stream-format=obu-stream,alignment=tu");
  nestri::addPadTemplate(element, GST_PAD_SRC,
                         "application/x-rtp,media=video,encoding-name=AV1,clock-rate=90000,payload=[96,127]");
  GstRTPBasePayloadClass* payload = GST_RTP_BASE_PAYLOAD_CLASS(klass);
  payload->set_caps = &setCaps;
  payload->handle_buffer = &handleBuffer;
}

void nestri::registerAv1Payloader() {
  gst_element_register(nullptr, kAv1Payloader, GST_RANK_NONE, nestri_av1_pay_get_type());
}
