# Tests each change and builds the packages. For a tag such as v1.2.3, it also drafts a release.
# The long tests run every night, for tags, and when somebody starts the workflow by hand.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  build:
    name: Debian ${{ matrix.debian }}, ${{ matrix.arch }}
    strategy:
      fail-fast: false
      matrix:
        debian: ["12", "13"]
        arch: [amd64, arm64]
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 180
    container:
      image: debian:${{ matrix.debian }}
      # The tests create namespaces and cgroups. containerd cannot mount images on an overlay, so /tmp is a volume.
      options: --privileged --init --cgroupns=host --volume /tmp --volume /lib/modules:/lib/modules:ro
    env:
      CCACHE_DIR: /var/cache/ccache
      CCACHE_MAXSIZE: 1G
    steps:
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git zstd
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/cache@v4
        with:
          path: /var/cache/ccache
          key: ccache-${{ matrix.debian }}-${{ matrix.arch }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.debian }}-${{ matrix.arch }}-
      - name: Build the packages
        env:
          PACKAGE: shoal-debian${{ matrix.debian }}-${{ matrix.arch }}.deb
        run: |
          git config --global --add safe.directory "$PWD"
          tools/setup
          mkdir -p build/packages
          tools/package "build/packages/$PACKAGE"
      - uses: actions/upload-artifact@v4
        with:
          name: packages-debian${{ matrix.debian }}-${{ matrix.arch }}
          path: build/packages/*.deb
          if-no-files-found: error
      - name: Test
        env:
          IS_LONG: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag' }}
        run: if [ "$IS_LONG" = true ]; then tools/test --long; else tools/test; fi
      - name: Build the site
        if: matrix.debian == '12' && matrix.arch == 'amd64'
        run: tools/docs
      - uses: actions/upload-artifact@v4
        if: matrix.debian == '12' && matrix.arch == 'amd64'
        with:
          name: site
          path: build/site

  release:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          pattern: packages-*
          path: packages
          merge-multiple: true
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if ! grep -qF "project(shoal VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt; then
            echo "The tag $GITHUB_REF_NAME is not the version in CMakeLists.txt" >&2
            exit 1
          fi
          (cd packages && sha256sum -- *.deb >SHA256SUMS)
          awk '/^## / { section++; next } section == 1' CHANGELOG.md >notes.md
          gh release create "$GITHUB_REF_NAME" --draft --notes-file notes.md packages/*
