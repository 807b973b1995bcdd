// SPDX-License-Identifier: Apache-2.0
// The tests of capture, encoding and publishing, with real GStreamer elements. They need neither Node nor a relay: the
// other end is a second webrtcbin.

#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include "native/base/gst_ptr.h"
#include "session/gst_start.h"

#include <openssl/crypto.h>

#include <cstdlib>

int main(int argc, char** argv) {
  // An idle pool thread can end after OpenSSL's exit handler. Its random generators would then count as leaks.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
  if (!nestri::startGStreamer())
    return 1;
  // Not by GST_PLUGIN_PATH: the program that looks at plugins there has no sanitizers.
  if (const char* path = std::getenv("NESTRI_X264_PLUGIN"))
    const nestri::ObjectPtr<GstPlugin> plugin(gst_plugin_load_file(path, nullptr));
  doctest::Context context(argc, argv);
  return context.run();
}
