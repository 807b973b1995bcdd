# Stands in for upstream's OpenSSL download: the distribution's OpenSSL, which gets the distribution's security fixes.
project('openssl', 'cpp', version: '3.0')

libcrypto_dep = dependency('libcrypto')
libssl_dep = declare_dependency(include_directories: include_directories('include'), dependencies: dependency('libssl'))
libcrypto_lib = static_library('crypto_system', 'placeholder.cpp')
libssl_lib = static_library('ssl_system', 'placeholder.cpp')
