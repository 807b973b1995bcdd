# SPDX-License-Identifier: Apache-2.0
# Puts the media worker into /out. On Debian, the context has the worker. Elsewhere it has the source.
ARG BASE=docker.io/library/debian:bookworm-slim
FROM ${BASE}
COPY worker/ /worker/
RUN { test -d /worker/bin || /worker/node /worker/scripts/images/build-worker.mjs; } \
  && mkdir -p /out/opt/nestri /out/usr/share/doc/nestri \
  && cp -r /worker/bin /out/opt/nestri \
  && cp -r /worker/licences /out/usr/share/doc/nestri
