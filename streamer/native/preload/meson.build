# SPDX-License-Identifier: Apache-2.0
# The library that games load (LD_PRELOAD) to find the players' gamepads without privileges. It does not replace libudev,
# but the files and the socket that libudev reads, so the version does not matter, nor how a game loads it. It uses no
# C++ standard library, because games bring their own.
pads_args = [
  '-fno-rtti', '-fno-threadsafe-statics', '-nostdinc++', '-U_FORTIFY_SOURCE', '-U_FILE_OFFSET_BITS',
  # Headers promise that paths are not null, but programs pass null to statx() to see whether the kernel has it.
  '-fno-delete-null-pointer-checks',
]
pads_sources = files('answers.cpp', 'devices.cpp', 'files.cpp', 'monitors.cpp', 'paths.cpp')
pads = [
  shared_module(
    'nestri-pads',
    pads_sources,
    include_directories: includes,
    cpp_args: pads_args,
    link_args: ['-Wl,-z,defs'],
    gnu_symbol_visibility: 'hidden',
    override_options: ['b_sanitize=none'],
  ),
]

# Many games of Steam and Wine have 32 bits, on PCs of 64.
small_args = ['-m32', '-nodefaultlibs', '-lc', '-lgcc']
if host_machine.cpu_family() == 'x86_64' and compiler.links('int main() { return 0; }', args: small_args)
  pads += custom_target(
    'nestri-pads-32',
    input: pads_sources,
    depend_files: files(
      'answers.h', 'devices.h', 'interpose.h', 'monitors.h', 'paths.h', '..' / shared / 'input/gamepad_model.h',
    ),
    output: 'libnestri-pads-32.so',
    command: compiler.cmd_array() + pads_args + [
      '-std=c++2b', '-O2', '-fPIC', '-shared', '-fno-exceptions', '-fvisibility=hidden', '-o', '@OUTPUT@', '@INPUT@',
      '-I' + meson.project_source_root() / shared / '..',
    ] + small_args,
    build_by_default: true,
  )
endif
alias_target('gamepads', pads)
