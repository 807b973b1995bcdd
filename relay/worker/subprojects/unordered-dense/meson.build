# Stands in for upstream's unordered_dense download: its names on the standard containers.
project('ankerl-unordered-dense', 'cpp', version: '4.8.1')

ankerl_unordered_dense_dep = declare_dependency(include_directories: include_directories('include'))
