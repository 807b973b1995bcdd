# SPDX-License-Identifier: Apache-2.0
# Builds nestri_view.node, the native code of `nestri view`. A project of its own: who only views needs nothing that
# captures, and runners need no SDL. It is built by compilers that we have not seen, so warnings are no errors.
project(
  'nestri-view',
  'cpp',
  meson_version: '>=1.0.0',
  default_options: ['warning_level=2', 'buildtype=plain', 'unity=on', 'unity_size=10'],
)
add_project_arguments(
  ['-std=c++23', '-O2', '-fno-exceptions', '-Wshadow', '-Wno-missing-field-initializers', '-DGST_USE_UNSTABLE_API'],
  language: 'cpp',
)

gstreamer = []
foreach part : ['', '-app', '-video', '-sdp', '-webrtc']
  gstreamer += dependency('gstreamer' + part + '-1.0', version: '>=1.22')
endforeach
node_modules = meson.project_source_root() / '../../node_modules'
# Sources that other addons share. Their headers are included as "native/...".
shared = '../../packages/native'
includes = include_directories('.', '../../packages')
sdl = dependency('sdl2', version: '>=2.26')
compiler = meson.get_compiler('cpp')
yuv = compiler.find_library('yuv', has_headers: 'libyuv.h')

# Apart from the rest, which is compiled together: it includes Xlib, whose macros take names such as None and Status.
alarm = static_library('alarm', 'window/alarm.cpp', dependencies: sdl, gnu_symbol_visibility: 'hidden')

shared_module(
  'nestri_view',
  shared / 'binding/event_queue.cpp',
  shared / 'input/input_sender.cpp',
  shared / 'receive/connection.cpp',
  shared / 'receive/rtcp.cpp',
  shared / 'receive/video_receiver.cpp',
  shared / 'receive/video_tap.cpp',
  shared / 'rtp/ice_agent.cpp',
  shared / 'rtp/srtp_cipher.cpp',
  'addon.cpp',
  'input/gamepads.cpp',
  'playback/decoder.cpp',
  'playback/recorder.cpp',
  'playback/sound.cpp',
  'playback/stream.cpp',
  'window/controls.cpp',
  'window/panel.cpp',
  'window/pixel_writer.cpp',
  'window/screen.cpp',
  'window/window.cpp',
  name_prefix: '',
  name_suffix: 'node',
  include_directories: includes,
  cpp_args: [
    '-DNAPI_VERSION=9',
    '-DNAPI_DISABLE_CPP_EXCEPTIONS',
    '-isystem' + node_modules / 'node-addon-api',
    '-isystem' + node_modules / 'node-api-headers/include',
  ],
  link_with: alarm,
  link_args: ['-Wl,-z,nodelete'],
  dependencies: [
    gstreamer,
    dependency('threads'),
    dependency('libcrypto', version: '>=3.0'),
    dependency('nice'),
    dependency('pangocairo'),
    sdl,
    yuv,
  ],
  gnu_symbol_visibility: 'hidden',
  override_options: ['b_lundef=false'],
)

# Packages come without them.
if import('fs').is_dir('tests')
  subdir('tests')
endif
