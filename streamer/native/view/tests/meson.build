# SPDX-License-Identifier: Apache-2.0
shared_module('gstfaultydecoders', 'faulty_decoders.cpp', dependencies: gstreamer, build_by_default: false)
