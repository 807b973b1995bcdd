# SPDX-License-Identifier: Apache-2.0
# Runs `npm test` and four other tiers side by side: for pull requests, and for the release workflow.
name: test

on:
  pull_request:
  workflow_call:

permissions: {}

jobs:
  test:
    name: npm test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    # Tests make namespaces, and Chromium needs more shared memory than Docker's 64 MB.
    container: { image: "debian:12", options: --privileged --init --shm-size 1g }
    steps:
      - name: Programs that a clone needs
        run: apt-get update && apt-get install -y --no-remove --no-install-recommends ca-certificates git nodejs npm
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm test

  tiers:
    name: ${{ matrix.tier }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { tier: API server, command: npm test -- --ci --only api-server }
          - { tier: saves and sockets, command: npm test -- --ci --only sockets }
          - { tier: chart, command: npm run e2e -- --ci --only chart }
          - { tier: C++, command: "npm test -- --ci --only tidy,native" }
    runs-on: ubuntu-24.04
    # Two of them compile Kubernetes first.
    timeout-minutes: 90
    permissions:
      contents: read
    container: { image: "debian:12", options: --privileged --init --shm-size 1g }
    steps:
      - name: Programs that a clone needs
        run: apt-get update && apt-get install -y --no-remove --no-install-recommends ca-certificates git nodejs npm
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}
