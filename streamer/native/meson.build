# SPDX-License-Identifier: Apache-2.0
# Builds the addon nestri_streamer.node and the core's tests. With -Db_sanitize=address,undefined both carry sanitizers.
project(
  'nestri-streamer',
  'cpp',
  version: '0.1.0',
  meson_version: '>=1.0.0',
  default_options: ['warning_level=2', 'werror=true', 'buildtype=release', 'b_ndebug=if-release'],
)

compiler = meson.get_compiler('cpp')
# Exceptions stay off: core/ returns values, and an exception must never cross a C callback.
# meson 1.0 does not know the name of C++23 for every compiler.
add_project_arguments('-std=c++2b', language: 'cpp')
add_project_arguments(
  compiler.get_supported_arguments('-fno-exceptions', '-Wshadow', '-Wnon-virtual-dtor', '-Wno-missing-field-initializers'),
  language: 'cpp',
)
# GCC takes the unused alternatives of a std::variant that is moved for uninitialised, wherever it inlines the move.
add_project_arguments(compiler.get_supported_arguments('-Wno-maybe-uninitialized'), language: 'cpp')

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
in_units = ['unity=on', 'unity_size=30']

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

subdir('pads')
subdir('core')
subdir('x264')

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
  executable('nestri-encoder-trial', 'tools/encoder-trial.cpp', dependencies: core, build_by_default: false)
endif

# Packages come without them.
if import('fs').is_dir('tests')
  subdir('tests')
endif
