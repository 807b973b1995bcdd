# SPDX-License-Identifier: Apache-2.0
# A plugin of its own, because x264 is under the GPL: the addon neither links it nor needs it. Without x264's header
# there is none, and rooms take GStreamer's x264enc.
x264 = dependency('x264', required: false)
x264_sources = files('frame_encoder.cpp', 'rate_control.cpp', 'size_forecast.cpp', 'still_blocks.cpp')
if x264.found()
  x264_plugin = shared_module(
    'gstnestrix264',
    x264_sources,
    'element.cpp',
    include_directories: includes,
    dependencies: [x264, dependency('gstreamer-video-1.0', version: gst_version)],
    gnu_symbol_visibility: 'hidden',
    override_options: ['b_lundef=false'] + in_units,
  )
else
  x264_plugin = custom_target('no-x264', output: 'none', command: ['touch', '@OUTPUT@'])
endif
alias_target('encoders', x264_plugin)
