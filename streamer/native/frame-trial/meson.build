# SPDX-License-Identifier: Apache-2.0
# It links only the C library and loads the rest, so its 32-bit build needs no other packages than the preload libraries.
frame_sources = files('egl.cpp', 'main.cpp', 'opengl.cpp', 'vulkan.cpp', 'window.cpp')
frame_args = ['-fno-rtti', '-nostdinc++', '-O1']
frame_trials = [executable('nestri-frame-trial', frame_sources, cpp_args: frame_args)]
if small_compiler.length() > 0
  frame_trials += custom_target(
    'nestri-frame-trial-32',
    input: frame_sources,
    depend_files: files('../preload/drawing/vulkan/abi.h', 'window.h'),
    output: 'nestri-frame-trial-32',
    command: small_compiler + frame_args + [
      '-std=c++23', '-fno-exceptions', '-s', '-o', '@OUTPUT@', '@INPUT@',
    ] + small_args,
    build_by_default: true,
  )
endif
alias_target('frame-trials', frame_trials)
