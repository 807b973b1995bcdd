#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Puts what the addons are compiled with of GStreamer's WebRTC library and of libnice into an empty folder. For five headers
# their Debian packages would bring OpenCV, VTK, Qt and the headers of GTK, nearly 1 GB.
set -eu
cd "$1"

# Arguments: the installed library's package, and that of its headers.
unpack() {
  # Where Wine is, the library is also there in 32 bits.
  version=$(dpkg-query -W -f='${Version}' "$1:$(dpkg --print-architecture)")
  # An update takes the installed version out of the archive. Within a release of Debian its headers fit as well.
  apt-get -qq download "$2=$version" || apt-get -qq download "$2"
  dpkg-deb --extract ./*.deb .
  rm ./*.deb
}

# Arguments: the library's link for linkers, the ending of what is installed, and its name for pkg-config.
adapt() {
  link=$(echo usr/lib/*/"$1")
  ln -sf "/$link.$2" "$link"
  # Wherever the folder is moved. Nothing is linked statically, so nothing private is required.
  sed -i -e 's|^prefix=.*|prefix=${pcfiledir}/../../..|' -e '/^Requires.private:/d' usr/lib/*/pkgconfig/"$3".pc
}

unpack libgstreamer-plugins-bad1.0-0 libgstreamer-plugins-bad1.0-dev
unpack libnice10 libnice-dev
adapt libgstwebrtc-1.0.so 0 gstreamer-webrtc-1.0
adapt libgstsctp-1.0.so 0 gstreamer-sctp-1.0
adapt libnice.so 10 nice
# It takes for granted that the compiler looks in the folder above its own.
sed -i 's|^Cflags:|& -I${includedir}|' usr/lib/*/pkgconfig/nice.pc
