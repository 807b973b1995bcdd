// SPDX-License-Identifier: Apache-2.0
// The entry point of tests that do not need GStreamer to be initialized.

#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include <doctest/doctest.h>
