# SPDX-License-Identifier: Apache-2.0
# These checks double the time to compile. The fuzzers of e2e/local/fuzz.test.ts have them.
flags = ['-O0', '-g1', '-fno-sanitize=null,alignment,vptr,pointer-overflow', '-fno-sanitize-address-use-after-scope']
session = static_library(
  'session',
  '../stream/app_session.cpp',
  '..' / shared / 'input/input_decoder.cpp',
  '..' / shared / 'input/input_sender.cpp',
  include_directories: includes,
  dependencies: libraries,
  cpp_args: flags,
  build_by_default: false,
)
common = {'include_directories': includes, 'link_with': session, 'build_by_default': false}

# Debian's doctest has no pkg-config file.
has_header = meson.get_compiler('cpp').has_header('doctest/doctest.h')
doctest = has_header ? declare_dependency() : dependency('doctest', required: false)
if doctest.found()
  gateway_tests = executable(
    'gateway-tests',
    'media_test.cpp',
    'session_test.cpp',
    dependencies: [doctest, libraries],
    # doctest ends a test case by an exception. The unity build has one file, and so one main().
    cpp_args: flags + ['-fexceptions', '-DDOCTEST_CONFIG_IMPLEMENT_WITH_MAIN', '-DDOCTEST_CONFIG_SUPER_FAST_ASSERTS'],
    kwargs: common,
  )
  test('gateway', gateway_tests, timeout: 120)
endif

foreach name : ['gateway_app', 'gateway_room']
  sources = ['fuzz' / name + '.cpp', '..' / shared / 'fuzz/driver.cpp']
  test(name, executable(name, sources, dependencies: libraries, cpp_args: flags, kwargs: common), timeout: 120)
endforeach
