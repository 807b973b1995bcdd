// SPDX-License-Identifier: Apache-2.0
// A plugin that imitates hardware decoders with broken drivers. `nvh264dec` starts but never outputs a frame.
// `vah264dec` works until the file named by DECODER_FAULT contains `stall`, `error` or `crash`.
// `vah265dec` does the same, and exists only if DECODER_H265 is set when the plugin is registered.
#include <gst/gst.h>

#include <cstdlib>
#include <fstream>
#include <string>

struct FaultyDecoder {
  GstBin parent;
};
struct FaultyDecoderClass {
  GstBinClass parent;
};
G_DEFINE_TYPE(FaultyDecoder, faulty_decoder, GST_TYPE_BIN)

struct BlindDecoder : FaultyDecoder {};
struct BlindDecoderClass : FaultyDecoderClass {};
G_DEFINE_TYPE(BlindDecoder, blind_decoder, faulty_decoder_get_type())
static void blind_decoder_init(BlindDecoder*) {}
static void blind_decoder_class_init(BlindDecoderClass*) {}

static GstPadProbeReturn onDecodedFrame(GstPad*, GstPadProbeInfo*, gpointer self) {
  std::string fault;
  if (const char* file = std::getenv("DECODER_FAULT"))
    std::ifstream(file) >> fault;
  if (fault == "crash")
    std::abort();
  if (fault == "error")
    GST_ELEMENT_ERROR(self, STREAM, DECODE, ("the GPU is gone"), (nullptr));
  return fault.empty() && G_OBJECT_TYPE(self) != blind_decoder_get_type() ? GST_PAD_PROBE_OK : GST_PAD_PROBE_DROP;
}

static void wrapDecoder(void* self, const char* element) {
  GstElement* real = gst_element_factory_make_full(element, "max-threads", 1, nullptr);
  gst_bin_add(GST_BIN(self), real);
  for (const char* name : {"sink", "src"}) {
    GstPad* pad = gst_element_get_static_pad(real, name);
    gst_element_add_pad(GST_ELEMENT(self), gst_ghost_pad_new(name, pad));
    if (GST_PAD_IS_SRC(pad))
      gst_pad_add_probe(pad, GST_PAD_PROBE_TYPE_BUFFER, onDecodedFrame, self, nullptr);
    gst_object_unref(pad);
  }
}

static void faulty_decoder_init(FaultyDecoder* self) {
  wrapDecoder(self, "avdec_h264");
}

static void faulty_decoder_class_init(FaultyDecoderClass* klass) {
  gst_element_class_set_static_metadata(GST_ELEMENT_CLASS(klass), "Faulty decoder", "Testing", "Fails", "Nestri");
}

struct H265Decoder : FaultyDecoder {};
struct H265DecoderClass : FaultyDecoderClass {};
G_DEFINE_TYPE(H265Decoder, h265_decoder, GST_TYPE_BIN)

static void h265_decoder_init(H265Decoder* self) {
  wrapDecoder(self, "avdec_h265");
}

static void h265_decoder_class_init(H265DecoderClass* klass) {
  faulty_decoder_class_init(klass);
}

static gboolean registerDecoders(GstPlugin* plugin) {
  gst_plugin_add_dependency_simple(plugin, "DECODER_H265", nullptr, nullptr, GST_PLUGIN_DEPENDENCY_FLAG_NONE);
  if (std::getenv("DECODER_H265") != nullptr)
    gst_element_register(plugin, "vah265dec", GST_RANK_NONE, h265_decoder_get_type());
  return gst_element_register(plugin, "nvh264dec", GST_RANK_NONE, blind_decoder_get_type()) &&
         gst_element_register(plugin, "vah264dec", GST_RANK_NONE, faulty_decoder_get_type());
}

#define PACKAGE "nestri"
GST_PLUGIN_DEFINE(1, 22, faultydecoders, "Faulty decoders", registerDecoders, "1", "Apache 2.0", PACKAGE, PACKAGE)
