# Stands in for upstream's Abseil download: the distribution's Abseil, which libwebrtc's bandwidth estimation uses. Linked
# statically: each release of a distribution has a library of another name.
project('abseil-cpp', 'cpp', version: '20220623', default_options: ['cpp_std=c++17'])

absl_strings_dep = dependency('absl_strings', static: true)
absl_types_dep = [
  dependency('absl_optional', static: true),
  dependency('absl_variant', static: true),
  dependency('absl_bad_optional_access', static: true, required: false),
]
absl_container_dep = [
  dependency('absl_flat_hash_map', static: true),
  dependency('absl_flat_hash_set', static: true),
]
absl_container_lib = static_library('absl_system', 'placeholder.cpp')
