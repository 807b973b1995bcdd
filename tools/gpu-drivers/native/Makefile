# SPDX-License-Identifier: Apache-2.0
# Builds the test drivers into build/. ../src/build.ts runs it.
CXX := $(if $(shell command -v ccache),ccache) c++
CXXFLAGS := -std=c++2b -O2 -fPIC -Wall -Wno-deprecated-declarations $(shell pkg-config --cflags gobject-2.0)
LINK = mkdir -p $(@D) && $(CXX) -shared -Wl,-z,nodelete,--no-as-needed -o $@ $^
system = $(abspath $(shell c++ -print-file-name=$(1)))

all: build/nvidia/libcuda.so.1 build/nvidia/libnvidia-encode.so.1 build/va/test_drv_video.so \
  build/va/libdrm.so.2 build/egl/libgbm.so.1 build/codecs

build/%.o: %.cpp $(wildcard *.h) Makefile
	mkdir -p build && $(CXX) $(CXXFLAGS) -c $< -o $@

build/nvidia/libcuda.so.1: build/cuda.o
	$(LINK)
build/nvidia/libnvidia-encode.so.1: build/nvenc.o build/chip.o
	$(LINK) -lx264 -lx265
build/va/test_drv_video.so: build/va_driver.o build/chip.o
	$(LINK) -lx264 -lx265
build/va/libgudev-1.0.so.0: build/render_nodes.o build/system/libgudev-1.0.so.0 build/system/libdrm.so.2
	$(LINK) -lgobject-2.0 -lglib-2.0
build/va/libdrm.so.2: build/va/libgudev-1.0.so.0
	ln -sf $(<F) $@
build/egl/libEGL.so.1: build/egl.o build/system/libEGL.so.1 build/system/libgbm.so.1
	$(LINK)
build/egl/libgbm.so.1: build/egl/libEGL.so.1
	ln -sf $(<F) $@

# An empty library whose soname is the path of the system's. A library that links it gets all functions that it does
# not replace from there.
build/system/%:
	$(LINK) -x c++ /dev/null -Wl,-soname,$(call system,$*)

# The images have other versions of x264 and x265.
build/codecs: build/chip.o
	mkdir -p $@ && cp $(realpath $(call system,libx264.so) $(call system,libx265.so)) $@ && touch $@
