// SPDX-License-Identifier: Apache-2.0
// Tests of the window's addon. They need neither Node nor a display.

#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <gst/gst.h>

int main(int argc, char** argv) {
  gst_init(nullptr, nullptr);
  return doctest::Context(argc, argv).run();
}
