# SPDX-License-Identifier: Apache-2.0
# Builds the test drivers into build/. ../src/build.ts runs it.
# They are loaded in Debian's images, so they need the distribution's compiler and its libstdc++.
CXX := $(if $(shell command -v ccache),ccache) /usr/bin/c++
CXXFLAGS := -std=c++23 -O2 -fPIC -Wall $(shell pkg-config --cflags gobject-2.0)
LINK = mkdir -p $(@D) && rm -f $@ && $(CXX) -shared -Wl,-z,nodelete,--no-as-needed -o $@ $^
system = $(abspath $(shell /usr/bin/c++ -print-file-name=$(1)))
NODES := build/va/libgudev-1.0.so.0 build/va/libdrm.so.2
EGL := build/egl/libEGL.so.1 build/egl/libgbm.so.1

all: build/nvidia/libcuda.so.1 build/nvidia/libnvidia-encode.so.1 build/va/test_drv_video.so $(NODES) $(EGL) build/codecs \
  build/graphics/libGLX_nvidia.so.0 build/graphics/libvulkan_lvp.so

build/%.o: %.cpp $(wildcard *.h) Makefile
	mkdir -p build && $(CXX) $(CXXFLAGS) -c $< -o $@

build/nvidia/libcuda.so.1: build/cuda.o build/cuda_gl.o
	$(LINK)
build/nvidia/libnvidia-encode.so.1: build/nvenc.o build/chip.o
	$(LINK) -lx264 -lx265
build/graphics/libGLX_nvidia.so.0: build/graphics.o
	$(LINK)
build/graphics/libvulkan_lvp.so: build/image_release.o
	$(LINK)
build/va/test_drv_video.so: build/va_driver.o build/chip.o
	$(LINK) -lx264 -lx265
$(NODES): build/va/%: build/render_nodes.o build/system/%
	$(LINK) -Wl,-soname,$* -lgobject-2.0 -lglib-2.0
$(EGL): build/egl/%: build/egl.o build/system/%
	$(LINK) -Wl,-soname,$*

# An empty library whose soname is the path of the system's. A library that links it gets all functions that it does
# not replace from there.
build/system/%:
	$(LINK) -x c++ /dev/null -Wl,-soname,$(call system,$*)

# The images have other versions of x264 and x265.
build/codecs: build/chip.o
	mkdir -p $@ && cp $(realpath $(call system,libx264.so) $(call system,libx265.so)) $@ && touch $@
