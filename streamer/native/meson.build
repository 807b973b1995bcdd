# SPDX-License-Identifier: Apache-2.0
# Builds the addon nestri_streamer.node and the core's tests. With -Db_sanitize=address,undefined both carry sanitizers.
project(
  'nestri-streamer',
  'cpp',
  version: '0.5.0',
  meson_version: '>=1.0.0',
  default_options: ['warning_level=2', 'buildtype=release', 'b_ndebug=if-release'],
)

compiler = meson.get_compiler('cpp')
# Exceptions stay off: errors are return values, and an exception must never cross a C callback.
# meson 1.0 does not accept C++23 as its option cpp_std.
add_project_arguments('-std=c++23', language: 'cpp')
add_project_arguments(
  compiler.get_supported_arguments('-fno-exceptions', '-Wshadow', '-Wnon-virtual-dtor', '-Wno-missing-field-initializers'),
  language: 'cpp',
)
# GCC takes the unused alternatives of a std::variant that is moved for uninitialised, wherever it inlines the move.
add_project_arguments(compiler.get_supported_arguments('-Wno-maybe-uninitialized'), language: 'cpp')
# Without the clone's path in __FILE__, ccache's results serve every clone.
add_project_arguments('-fmacro-prefix-map=' + meson.project_source_root() + '/=../', language: 'cpp')

gst_version = '>=1.22'
core_dependencies = [
  dependency('threads'),
  dependency('gstreamer-1.0', version: gst_version),
  dependency('gstreamer-allocators-1.0', version: gst_version),
  dependency('gstreamer-app-1.0', version: gst_version),
  dependency('gstreamer-base-1.0', version: gst_version),
  dependency('gstreamer-video-1.0', version: gst_version),
  dependency('gstreamer-rtp-1.0', version: gst_version),
  dependency('gstreamer-sdp-1.0', version: gst_version),
  dependency('gstreamer-webrtc-1.0', version: gst_version),
  dependency('gstreamer-sctp-1.0', version: gst_version),
  dependency('libcrypto', version: '>=3.0'),
  dependency('nice', version: '>=0.1.18'),
  dependency('wayland-client', version: '>=1.20'),
  dependency('xcb'),
  dependency('xkbcommon'),
]
add_project_arguments('-DGST_USE_UNSTABLE_API', language: 'cpp')

# Most of a file's time goes into its headers, so the core is compiled in two halves. No two files of one target may
# give the same name to something of their own.
in_units = ['unity=on', 'unity_size=40']
# For programs that spend their time in system calls.
less_optimized = get_option('optimization') == '3' ? ['optimization=1'] : []

# Sources that the window's addon shares. Their headers are included as "native/...".
shared = '../../packages/native'
includes = include_directories('.', '../../packages')
shared_sources = files(
  shared / 'input/input_decoder.cpp',
  shared / 'rtp/av1_payloader.cpp',
  shared / 'rtp/h264_payloads.cpp',
  shared / 'rtp/ice_agent.cpp',
  shared / 'rtp/srtp_cipher.cpp',
)

# Everything but the N-API binding, so that tests need no Node.
core_sources = files(
  'audio/audio_source.cpp',
  'audio/voices.cpp',
  'bitstream/clean_frame.cpp',
  'bitstream/sps_hints.cpp',
  'capture/colour_rows.cpp',
  'capture/direct/direct_frame.cpp',
  'capture/direct/direct_link.cpp',
  'capture/frame_slot.cpp',
  'capture/gl_context.cpp',
  'capture/gpu_frames.cpp',
  'capture/pace.cpp',
  'capture/painter.cpp',
  'capture/frame_feed.cpp',
  'capture/frame_pool.cpp',
  'capture/pixel_converter.cpp',
  'capture/render_trial.cpp',
  'capture/screen_converter.cpp',
  'capture/test_source.cpp',
  'common/background_pool.cpp',
  'common/bus_watch.cpp',
  'common/caps_edit.cpp',
  'common/timeline.cpp',
  'encode/encoder_pipeline.cpp',
  'encode/encoder_probes.cpp',
  'encode/frame_tracker.cpp',
  'encode/gpu_scaler.cpp',
  'encode/key_frames.cpp',
  'encode/probe.cpp',
  'encode/registry.cpp',
  'encode/second_rendition.cpp',
  'encode/video_encoder.cpp',
  'gamepad/gamepad_client.cpp',
  'gamepad/gamepad_players.cpp',
  'gamepad/gamepad_slots.cpp',
  'input/clipboard_thread.cpp',
  'input/data_channels.cpp',
  'input/emulator_chord.cpp',
  'input/gamepad_mapper.cpp',
  'input/input_hub.cpp',
  'input/keyboard_layout.cpp',
  'input/typist.cpp',
  'input/letterbox.cpp',
  'input/pointer_trail.cpp',
  'loopback/clip_decoder.cpp',
  'loopback/frame_compare.cpp',
  'loopback/loopback.cpp',
  'loopback/pattern_capture.cpp',
  'loopback/pattern_window.cpp',
  'loopback/tile_pattern.cpp',
  'publish/publisher.cpp',
  'publish/video_sender.cpp',
  'publish/video_uplink.cpp',
  'session/gst_start.cpp',
  'session/make_producer.cpp',
  'session/session.cpp',
  'wayland/wayland_canvas.cpp',
  'wayland/wayland_clipboard.cpp',
  'wayland/wayland_connection.cpp',
  'wayland/wayland_injector.cpp',
  'wayland/wayland_protocols.cpp',
  'wayland/wayland_source.cpp',
  'x11/partial_frames.cpp',
  'x11/pointer_sender.cpp',
  'x11/x11_clipboard.cpp',
  'x11/x11_connection.cpp',
  'x11/x11_damage.cpp',
  'x11/x11_direct.cpp',
  'x11/x11_focus.cpp',
  'x11/x11_injector.cpp',
  'x11/x11_memory.cpp',
  'x11/x11_repaint.cpp',
  'x11/x11_requests.cpp',
  'x11/x11_screen.cpp',
  'x11/x11_source.cpp',
)
core_library = static_library(
  'nestri_core',
  core_sources,
  shared_sources,
  dependencies: core_dependencies,
  include_directories: includes,
  gnu_symbol_visibility: 'hidden',
  pic: true,
  override_options: in_units,
)
core = declare_dependency(link_with: core_library, include_directories: includes, dependencies: core_dependencies)

subdir('gamepad')
subdir('preload')
subdir('frame-trial')
subdir('x264')
executable(
  'nestri-confine',
  files('sandbox/enter.cpp', 'sandbox/isolate.cpp', 'sandbox/main.cpp', 'sandbox/mount.cpp', 'sandbox/system.cpp'),
  dependencies: dependency('libseccomp', version: '>=2.5'),
  override_options: in_units + less_optimized,
)

node_modules = meson.project_source_root() / '../../node_modules'
# Never unloaded (nodelete): the GObject types that it registers stay for the life of the process.
addon = shared_module(
  'nestri_streamer',
  'binding/addon.cpp',
  'binding/convert.cpp',
  'binding/session_wrap.cpp',
  shared / 'binding/event_queue.cpp',
  name_prefix: '',
  name_suffix: 'node',
  cpp_args: [
    '-DNAPI_VERSION=9',
    '-DNODE_ADDON_API_DISABLE_DEPRECATED',
    '-DNAPI_DISABLE_CPP_EXCEPTIONS',
    '-isystem' + node_modules / 'node-addon-api',
    '-isystem' + node_modules / 'node-api-headers/include',
  ],
  link_args: ['-Wl,-z,nodelete'],
  dependencies: core,
  gnu_symbol_visibility: 'hidden',
  override_options: ['b_lundef=false'] + in_units,
)

# What only tests and benchmarks need; a machine that plays needs neither these programs nor their libraries.
x11 = dependency('x11', required: false)
xext = dependency('xext', required: false)
if x11.found() and xext.found()
  x11_clock = executable(
    'nestri-x11-clock',
    'tools/x11-clock.cpp',
    include_directories: includes,
    dependencies: [x11, xext],
  )
  executable('nestri-bar-clock', 'tools/bar-clock.cpp', dependencies: [x11, xext])
  executable('nestri-x11-window', 'tools/x11-window.cpp', dependencies: x11)
  executable('nestri-encoder-trial', 'tools/encoder-trial.cpp', dependencies: core, build_by_default: false)
endif

# Packages come without them.
if import('fs').is_dir('tests')
  subdir('tests')
endif
