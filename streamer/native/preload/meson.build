# SPDX-License-Identifier: Apache-2.0
# The libraries that games load (LD_PRELOAD). They use no C++ standard library, because games bring their own.
pads_args = [
  '-fno-rtti', '-fno-threadsafe-statics', '-nostdinc++', '-U_FORTIFY_SOURCE', '-U_FILE_OFFSET_BITS',
  # Headers promise that paths are not null, but programs pass null to statx() to see whether the kernel has it.
  '-fno-delete-null-pointer-checks',
  # Also in debug builds, because our dlsym() needs a tail call.
  '-O2',
  # At -O2, GCC leaves the loop that converts pixels scalar.
  '-ftree-vectorize',
]
# Older compilers lack #embed.
configure_file(
  input: 'drawing/to_i420.h.in',
  output: 'to_i420.h',
  configuration: {'text': import('fs').read('drawing/to_i420.glsl')},
)
preloads = {
  # Shows the players' gamepads and /dev/uinput without privileges. It does not replace libudev, but the files and the
  # socket that libudev reads, so the version does not matter, nor how a game loads it.
  'nestri-pads': {
    'sources': files('answers.cpp', 'calls.cpp', 'devices.cpp', 'files.cpp', 'monitors.cpp', 'paths.cpp', 'uinput.cpp'),
    'headers': files(
      'answers.h', 'calls.h', 'devices.h', 'monitors.h', 'paths.h', 'protocol.h', 'uinput.h',
      '..' / shared / 'input/gamepad_model.h',
    ),
  },
  # The frame limiter, which is also a Vulkan layer, direct frames, and SDL's software renderer for 2D games without a GPU.
  'nestri-drawing': {
    'sources': files(
      'drawing/frame_counts.cpp', 'drawing/hooks.cpp', 'drawing/imports.cpp', 'drawing/opengl.cpp', 'drawing/pacing.cpp',
      'drawing/direct_glx.cpp', 'drawing/direct_sender.cpp', 'drawing/gl_converter.cpp',
      'drawing/sdl.cpp', 'drawing/textures.cpp',
      'drawing/vulkan/converter.cpp', 'drawing/vulkan/direct.cpp', 'drawing/vulkan/layer.cpp',
    ),
    'headers': files(
      'drawing/direct_glx.h', 'drawing/direct_protocol.h', 'drawing/direct_sender.h', 'drawing/gl_converter.h',
      'drawing/to_i420.glsl',
      'drawing/frame_counts.h', 'drawing/hooks.h', 'drawing/imports.h', 'drawing/pacing.h',
      'drawing/vulkan/abi.h', 'drawing/vulkan/chains.h', 'drawing/vulkan/compute_abi.h', 'drawing/vulkan/converter.h',
      'drawing/vulkan/direct.h', 'drawing/vulkan/layer_abi.h', 'drawing/vulkan/to_i420.gen.h',
    ),
  },
  # In a pod: lets a game write the large files that it ships.
  'nestri-mirror': {'sources': files('mirror.cpp'), 'headers': []},
  # In RetroArch: checkpoints of a running game, the owner's controls, saves that a kill cannot tear, and
  # frames that leave sooner.
  'nestri-states': {
    'sources': files(
      'states/callbacks.cpp',
      'states/checkpoints.cpp',
      'states/controls.cpp',
      'states/core.cpp',
      'states/files.cpp',
      'states/frontend.cpp',
      'states/hooks.cpp',
      'states/run_ahead.cpp',
      'states/screen_clock.cpp',
      'states/state_file.cpp',
    ),
    'headers': files(
      'states/callbacks.h',
      'states/checkpoints.h',
      'states/controls.h',
      'states/core.h',
      'states/files.h',
      'states/frontend.h',
      'states/libretro.h',
      'states/run_ahead.h',
      'states/screen_clock.h',
      'states/state_file.h',
    ),
  },
}

# Many games of Steam and Wine have 32 bits, on PCs of 64.
small_args = ['-m32', '-nodefaultlibs', '-lc', '-lgcc']
small_compiler = []
if host_machine.cpu_family() == 'x86_64'
  # A newer GCC that was installed beside the distribution's often has no 32-bit libraries, and the distribution's has.
  system_compiler = find_program('/usr/bin/c++', required: false)
  if compiler.links('int main() { return 0; }', args: small_args)
    small_compiler = compiler.cmd_array()
  elif system_compiler.found() and run_command(
    system_compiler, '-shared', '-x', 'c++', '/dev/null', '-o', meson.current_build_dir() / 'compiler-trial', small_args,
    check: false,
  ).returncode() == 0
    small_compiler = [system_compiler.full_path()]
  endif
endif
pads = []
foreach name, preload : preloads
  pads += shared_module(
    name,
    preload['sources'],
    include_directories: includes,
    cpp_args: pads_args,
    link_args: ['-Wl,-z,defs'],
    gnu_symbol_visibility: 'hidden',
    override_options: ['b_sanitize=none'],
  )
  if small_compiler.length() > 0
    pads += custom_target(
      name + '-32',
      input: preload['sources'],
      depend_files: preload['headers'] + files('interpose.h'),
      output: 'lib' + name + '-32.so',
      command: small_compiler + pads_args + [
        '-std=c++23', '-fPIC', '-shared', '-fno-exceptions', '-fvisibility=hidden', '-o', '@OUTPUT@', '@INPUT@',
        '-I' + meson.current_build_dir(), '-I' + meson.project_source_root(), '-I' + meson.project_source_root() / shared / '..',
      ] + small_args,
      build_by_default: true,
    )
  endif
endforeach
# labwc loads this one, so it needs no 32-bit build.
pads += shared_module(
  'nestri-compositor',
  'compositor.cpp',
  include_directories: includes,
  cpp_args: pads_args,
  gnu_symbol_visibility: 'hidden',
  override_options: ['b_sanitize=none'],
)
alias_target('gamepads', pads)
