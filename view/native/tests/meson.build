# SPDX-License-Identifier: Apache-2.0
shared_module('gstfaultydecoders', 'faulty_decoders.cpp', dependencies: gstreamer, build_by_default: false)

# Debian's doctest has no pkg-config file.
doctest = compiler.has_header('doctest/doctest.h') ? declare_dependency() : dependency('doctest', required: false)
if doctest.found()
  view_tests = executable(
    'view-tests',
    'input_test.cpp',
    'main.cpp',
    'payloaders_test.cpp',
    'pixels_test.cpp',
    'receiver_test.cpp',
    'sound_test.cpp',
    '..' / shared / 'input/input_sender.cpp',
    '../window/pixel_writer.cpp',
    '..' / shared / 'receive/rtcp.cpp',
    '..' / shared / 'receive/video_receiver.cpp',
    '..' / shared / 'input/input_decoder.cpp',
    '..' / shared / 'rtp/av1_payloader.cpp',
    include_directories: includes,
    dependencies: [doctest, gstreamer, dependency('gstreamer-rtp-1.0'), dependency('threads'), sdl, yuv],
    # doctest ends a test case by an exception. GCC 12 warns of its own std::string (GCC bug 105651).
    cpp_args: ['-fexceptions', '-Wno-restrict', '-Wno-maybe-uninitialized', '-Og'],
    override_options: ['unity=off'],
    build_by_default: false,
  )
  test(
    'view',
    view_tests,
    env: {
      'ASAN_OPTIONS': 'fast_unwind_on_malloc=0:malloc_context_size=12',
      'LSAN_OPTIONS': 'suppressions=' + meson.project_source_root() / shared / 'lsan.supp',
    },
    timeout: 120,
  )
endif

receiver = ['..' / shared / 'receive/rtcp.cpp', '..' / shared / 'receive/video_receiver.cpp']
foreach name, more : {'view_frames': [], 'view_packets': receiver}
  sources = ['fuzz' / name + '.cpp', '..' / shared / 'fuzz/driver.cpp'] + more
  flags = ['-Wno-restrict', '-Wno-maybe-uninitialized']
  test(name, executable(name, sources, include_directories: includes, cpp_args: flags, build_by_default: false))
endforeach
