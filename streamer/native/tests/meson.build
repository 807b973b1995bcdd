# SPDX-License-Identifier: Apache-2.0

# Debian's doctest comes with a description for CMake only, and CMake need not be there.
doctest = compiler.has_header('doctest/doctest.h') ? declare_dependency() : dependency('doctest', required: false)
if doctest.found() and x11.found() and xext.found()
  # doctest ends a test case by an exception. GCC 12 warns of its own std::string (GCC bug 105651).
  input_tests = executable(
    'input-tests',
    'input_main.cpp',
    'input_pad_nodes_test.cpp',
    'input_pads_test.cpp',
    'input_clipboard_test.cpp',
    'input_clock_test.cpp',
    'input_decoder_test.cpp',
    'input_frame_clock_test.cpp',
    'input_hub_test.cpp',
    'input_letterbox_test.cpp',
    'input_pointer_test.cpp',
    'input_x11_test.cpp',
    dependencies: [core, doctest],
    cpp_args: ['-fexceptions', '-Wno-restrict'],
  )
  test(
    'input',
    input_tests,
    env: {'NESTRI_X11_CLOCK': x11_clock.full_path()},
    depends: x11_clock,
    timeout: 120,
  )
endif

check = dependency('gstreamer-check-1.0', version: gst_version, required: false)
if doctest.found() and check.found() and x11.found() and xext.found()
  media_tests = executable(
    'media-tests',
    'media_colours_test.cpp',
    'media_key_frames_test.cpp',
    'media_main.cpp',
    'media_pace_test.cpp',
    'media_peer.cpp',
    'media_probe_test.cpp',
    'media_rtp_test.cpp',
    'media_session_test.cpp',
    'media_slot_test.cpp',
    'media_voices_test.cpp',
    'media_x11_test.cpp',
    'view_slices_test.cpp',
    '../../../view/native/decoder.cpp',
    include_directories: include_directories('../../../view/native'),
    dependencies: [core, doctest, check],
    cpp_args: ['-fexceptions', '-Wno-restrict'],
  )
  # Alone: its deadlines assume that no other test uses the machine's few cores. Half of its time went into remembering
  # 30 frames of every allocation; 12 are enough for the suppressions, and to see whose a leak is.
  test(
    'media',
    media_tests,
    env: {
      'ASAN_OPTIONS': 'fast_unwind_on_malloc=0:malloc_context_size=12',
      'LSAN_OPTIONS': 'suppressions=' + meson.project_source_root() / shared / 'lsan.supp',
      'NESTRI_X11_CLOCK': x11_clock.full_path(),
      'NESTRI_X264_PLUGIN': x264_plugin.full_path(),
    },
    depends: [x11_clock, x264_plugin],
    timeout: 300,
    is_parallel: false,
  )
endif

if doctest.found() and x264.found()
  x264_tests = executable(
    'x264-tests',
    'input_main.cpp',
    'x264_test.cpp',
    x264_sources,
    dependencies: [core, doctest, x264],
    cpp_args: ['-fexceptions', '-Wno-restrict'],
  )
  test('x264', x264_tests, timeout: 120)
endif
