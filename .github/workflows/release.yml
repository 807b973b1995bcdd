# SPDX-License-Identifier: Apache-2.0
# Publishes a release when its tag is pushed (docs/releasing.md): images, chart and packages in the registry of this repository,
# files beside the tag, and npm packages if that is set up.
name: release

on:
  push:
    tags: ["v*"]

permissions: {}

concurrency: release

env:
  # On the host's disk, where images have their layers.
  NESTRI_CACHE: /__w/_temp/nestri
  IMAGES: nestri operator relay gateway runner-base runner-demo runner-roms runner-common runner-retroarch runner-launcher runner-lutris runner-windows

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml
    permissions:
      contents: read

  images:
    name: images, media worker and Debian packages, ${{ matrix.runner }}
    needs: test
    # A release without arm64 is better than none. The job arm64 then fails.
    continue-on-error: ${{ endsWith(matrix.runner, '-arm') }}
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    permissions:
      contents: read
      packages: write
    # The oldest system that the media worker runs on. Images are built in namespaces of their own.
    container: { image: "debian:12", options: --privileged }
    steps:
      - &programs
        name: Programs that a clone needs
        run: apt-get update && apt-get install -y --no-remove --no-install-recommends ca-certificates git nodejs npm
      - &checkout
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - &login
        name: Log in to the registry
        env: { TOKEN: "${{ github.token }}" }
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          mkdir -p ~/.docker
          auth=$(printf '%s' "$GITHUB_ACTOR:$TOKEN" | base64 --wrap 0)
          printf '{"auths":{"ghcr.io":{"auth":"%s"}}}' "$auth" >~/.docker/config.json
          echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
      - run: npm run release -- --registry "$REGISTRY" --only images,worker,deb
      - name: Without the images, if one of them has failed
        if: ${{ failure() && endsWith(matrix.runner, '-arm') }}
        run: npm run release -- --registry "$REGISTRY" --only worker,deb

  packages:
    name: chart and packages
    needs: images
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    container: { image: "debian:12" }
    steps:
      - *programs
      - *checkout
      - *login
      - run: npm run release -- --registry "$REGISTRY" --only files
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: { name: files, path: build/release, if-no-files-found: error }

  arm64:
    name: everything is there for arm64
    needs: images
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      packages: read
    container: { image: "debian:13" }
    steps:
      - run: apt-get update && apt-get install -y --no-remove --no-install-recommends ca-certificates git skopeo
      - *login
      - name: Look in the registry
        run: |
          status=0
          for name in $IMAGES worker deb; do
            skopeo inspect --raw "docker://$REGISTRY/$name:${GITHUB_REF_NAME#v}-arm64" >/dev/null && continue
            echo "::error::The release has no $name for arm64. The job for ubuntu-24.04-arm says why."
            status=1
          done
          exit "$status"

  files:
    name: files of the release
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: { name: files, path: files }
      - env: { GH_TOKEN: "${{ github.token }}", GH_REPO: "${{ github.repository }}" }
        run: |
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --title "$GITHUB_REF_NAME" --notes 'What is new: CHANGELOG.md'
          find files -type f -exec gh release upload "$GITHUB_REF_NAME" --clobber {} +

  npm:
    name: npm packages
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
      id-token: write
    # Its Node is new enough for an npm that knows trusted publishing.
    container: { image: "debian:13" }
    steps:
      - *programs
      - *checkout
      - *login
      - name: Publish for npm
        env: { NPM_TOKEN: "${{ secrets.NPM_TOKEN }}", TRUSTED: "${{ vars.NPM_TRUSTED_PUBLISHING }}" }
        run: |
          [ -n "$NPM_TOKEN" ] || [ "$TRUSTED" = true ] || exit 0
          npm install --global npm@11.19.1
          hash -r
          [ -z "$NPM_TOKEN" ] || echo '//registry.npmjs.org/:_authToken=${NPM_TOKEN}' >~/.npmrc
          npm run release -- --registry "$REGISTRY" --only files --npm-registry https://registry.npmjs.org/

  public:
    name: signatures and anonymous access
    needs: packages
    # A signature puts the repository's name into a public log.
    if: ${{ !github.event.repository.private }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      packages: write
      id-token: write
    container: { image: "debian:13" }
    steps:
      - run: apt-get update && apt-get install -y --no-remove --no-install-recommends ca-certificates cosign git skopeo
      - *login
      - name: Sign
        run: for name in $IMAGES charts/nestri; do cosign sign --yes --recursive "$REGISTRY/$name:${GITHUB_REF_NAME#v}"; done
      - name: Pull without credentials
        run: |
          status=0
          for name in $IMAGES charts/nestri; do
            skopeo inspect --raw --no-creds "docker://$REGISTRY/$name:${GITHUB_REF_NAME#v}" >/dev/null && continue
            echo "::error::Strangers cannot pull $REGISTRY/$name. Make the package public, and run this job again."
            status=1
          done
          exit "$status"
