# SPDX-License-Identifier: Apache-2.0

# Debian's doctest comes with a description for CMake only, and CMake need not be there.
doctest = compiler.has_header('doctest/doctest.h') ? declare_dependency() : dependency('doctest', required: false)
if doctest.found() and x11.found() and xext.found()
  # doctest ends a test case by an exception. GCC 12 warns of its own std::string (GCC bug 105651).
  input_tests = executable(
    'input-tests',
    'main.cpp',
    'input/gamepad_mapper_test.cpp',
    'input/gamepad_nodes_test.cpp',
    'input/gamepad_players_test.cpp',
    'input/gamepads_test.cpp',
    'input/clipboard_test.cpp',
    'input/clock_test.cpp',
    'input/decoder_test.cpp',
    'input/frame_clock_test.cpp',
    'input/hub_test.cpp',
    'input/letterbox_test.cpp',
    'input/emulator_chord_test.cpp',
    'input/partial_frames_test.cpp',
    'input/pointer_sender_test.cpp',
    'input/pointer_test.cpp',
    'input/x11_test.cpp',
    dependencies: [core, gamepad_devices, doctest],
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
    'media/bitstream_test.cpp',
    'media/colours_test.cpp',
    'media/frame_budget_test.cpp',
    'media/key_frames_test.cpp',
    'media/main.cpp',
    'media/pace_test.cpp',
    'media/peer.cpp',
    'media/placement_test.cpp',
    'media/probe_test.cpp',
    'media/rtp_test.cpp',
    'media/second_rendition_test.cpp',
    'media/session_test.cpp',
    'media/slot_test.cpp',
    'media/voices_test.cpp',
    'media/x11_test.cpp',
    'media/view_slices_test.cpp',
    '../../../view/native/playback/decoder.cpp',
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

gl = dependency('gl', required: false)
if doctest.found() and gl.found() and x11.found()
  # With sanitizers, it could not preload a library that has none.
  direct_game = executable(
    'direct-game',
    'direct/game.cpp',
    dependencies: [gl, x11],
    override_options: ['b_sanitize=none'],
  )
  direct_tests = executable(
    'direct-tests',
    'direct/direct_test.cpp',
    'media/main.cpp',
    dependencies: [core, doctest],
    cpp_args: ['-fexceptions', '-Wno-restrict'],
  )
  test(
    'direct',
    direct_tests,
    env: {
      'LSAN_OPTIONS': 'suppressions=' + meson.project_source_root() / shared / 'lsan.supp',
      'NESTRI_DIRECT_GAME': direct_game.full_path(),
      'NESTRI_DRAWING_LIBRARY': meson.project_build_root() / 'preload/libnestri-drawing.so',
    },
    depends: [direct_game, pads],
    timeout: 180,
  )
endif

if doctest.found() and x264.found()
  x264_tests = executable(
    'x264-tests',
    'main.cpp',
    'x264_test.cpp',
    x264_sources,
    dependencies: [core, doctest, x264],
    cpp_args: ['-fexceptions', '-Wno-restrict'],
  )
  test('x264', x264_tests, timeout: 120)
endif

foreach name : ['runner_input', 'runner_rtcp']
  sources = ['fuzz' / name + '.cpp', '..' / shared / 'fuzz/driver.cpp']
  test(name, executable(name, sources, dependencies: core, cpp_args: '-Wno-restrict', build_by_default: false))
endforeach
