# SPDX-License-Identifier: Apache-2.0
# Compiles the gateway's addon into /out.
ARG BASE=localhost/nestri/runner-base:latest
FROM ${BASE}
USER 0:0
COPY native/packages/native/webrtc-headers.sh /
RUN apt-get update \
  && apt-get install -y --no-remove --no-install-recommends \
    g++ meson ninja-build pkg-config libgstreamer1.0-dev libgstreamer-plugins-base1.0-dev libssl-dev \
    libenet-dev libisal-dev libopus-dev \
  && mkdir /headers \
  && sh /webrtc-headers.sh /headers \
  && rm -rf /var/lib/apt/lists/* /var/cache/apt/*
COPY native/ /native/
RUN PKG_CONFIG_PATH="$(echo /headers/usr/lib/*/pkgconfig)" meson setup /native/build /native/gateway/native \
  && nice ninja -C /native/build nestri_gateway.node \
  && strip --strip-unneeded /native/build/nestri_gateway.node \
  && install -D -t /out/opt/nestri/gateway/native/build /native/build/nestri_gateway.node
