# SPDX-License-Identifier: Apache-2.0
# Builds nestri_gateway.node, the native code of the Moonlight gateway. A project of its own, so that only hosts with a
# gateway need its libraries.
project(
  'nestri-gateway',
  'cpp',
  meson_version: '>=1.0.0',
  default_options: ['warning_level=2', 'buildtype=plain', 'unity=on', 'unity_size=8'],
)
# With the assertions, an index out of bounds ends the process before it can reach another player's data.
add_project_arguments(
  ['-std=c++23', '-fno-exceptions', '-Wshadow', '-Wno-missing-field-initializers', '-D_GLIBCXX_ASSERTIONS'],
  language: 'cpp',
)

libraries = [
  dependency('libcrypto', version: '>=3.0'),
  dependency('libenet', version: '>=1.3.17'),
  dependency('libisal'),
  dependency('opus'),
  dependency('threads'),
]
gstreamer = [dependency('nice')]
foreach part : ['', '-app', '-sdp', '-webrtc']
  gstreamer += dependency('gstreamer' + part + '-1.0', version: '>=1.22')
endforeach
node_modules = meson.project_source_root() / '../../node_modules'
# Sources that other addons share. Their headers are included as "native/...".
shared = '../../packages/native'
includes = include_directories('.', '../../packages')

shared_module(
  'nestri_gateway',
  shared / 'binding/event_queue.cpp',
  shared / 'input/input_sender.cpp',
  shared / 'receive/connection.cpp',
  shared / 'receive/rtcp.cpp',
  shared / 'receive/video_receiver.cpp',
  shared / 'receive/video_tap.cpp',
  shared / 'rtp/ice_agent.cpp',
  shared / 'rtp/srtp_cipher.cpp',
  'addon.cpp',
  'stream/app_session.cpp',
  name_prefix: '',
  name_suffix: 'node',
  include_directories: includes,
  cpp_args: [
    '-O2',
    '-fstack-protector-strong',
    '-DGST_USE_UNSTABLE_API',
    '-DNAPI_VERSION=9',
    '-DNAPI_DISABLE_CPP_EXCEPTIONS',
    '-isystem' + node_modules / 'node-addon-api',
    '-isystem' + node_modules / 'node-api-headers/include',
  ],
  link_args: ['-Wl,-z,nodelete'],
  dependencies: [gstreamer, libraries],
  gnu_symbol_visibility: 'hidden',
  override_options: ['b_lundef=false'],
)

# Packages come without them.
if import('fs').is_dir('tests')
  subdir('tests')
endif
