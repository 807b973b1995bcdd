# SPDX-License-Identifier: Apache-2.0
# One of our images with further packages, as the machine of a test.
ARG BASE=localhost/nestri/runner-windows:latest
FROM ${BASE}
USER 0:0
ARG PACKAGES
RUN apt-get update \
  && apt-get install -y --no-remove --no-install-recommends ${PACKAGES} \
  && rm -rf /var/lib/apt/lists/* /var/cache/apt/*
