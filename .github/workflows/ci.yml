# Tests each change and builds the packages. For a tag such as v1.2.3, it runs the gate of tools/release-check on the package,
# and publishes that same file if it passes. The long tests run every night, and when somebody starts the workflow by hand.
# The scheduled judges run once a week, and by hand if the box is ticked.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
    - cron: "43 8 * * 6"
  workflow_dispatch:
    inputs:
      judges:
        description: Also run the scheduled judges of tools/release-check
        type: boolean

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event.schedule || github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  build:
    if: github.event.schedule != '43 8 * * 6'
    name: Debian ${{ matrix.debian }}, ${{ matrix.arch }}
    strategy:
      fail-fast: false
      matrix:
        debian: ["12", "13"]
        arch: [amd64, arm64]
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    # The tests with real processes have never run on arm64, so a release does not wait for their success.
    continue-on-error: ${{ matrix.arch == 'arm64' }}
    timeout-minutes: 340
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
          fetch-depth: 0  # clang-tidy reads the files that differ from an earlier commit
      - uses: actions/cache@v4
        with:
          path: /var/cache/ccache
          key: ccache-${{ matrix.debian }}-${{ matrix.arch }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.debian }}-${{ matrix.arch }}-
      - name: Test
        env:
          IS_LONG: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
          # For the compiler of the packages. Other versions have other warnings.
          SHOAL_CMAKE_ARGS: -DCMAKE_COMPILE_WARNING_AS_ERROR=${{ matrix.debian == '12' && 'ON' || 'OFF' }}
        run: |
          git config --global --add safe.directory "$PWD"
          if [ "$IS_LONG" = true ]; then tools/test --long; else tools/test; fi
      - name: Run clang-tidy on the changed files
        if: matrix.debian == '12' && matrix.arch == 'amd64'
        env:
          BEFORE: ${{ github.event_name == 'push' && github.ref_type == 'branch' && github.event.before || '' }}
        run: if git cat-file -e "$BEFORE^{commit}"; then tools/tidy --since "$BEFORE"; else tools/tidy; fi
      - name: Build the site
        if: matrix.debian == '12' && matrix.arch == 'amd64'
        run: tools/docs
      - uses: actions/upload-artifact@v4
        if: matrix.debian == '12' && matrix.arch == 'amd64'
        with:
          name: site
          path: build/site

  packages:
    if: github.event.schedule != '43 8 * * 6'
    name: Packages, ${{ matrix.arch }}
    strategy:
      matrix:
        arch: [amd64, arm64]
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 180
    outputs:
      gate: ${{ steps.gate.outputs.names }}
    container:
      image: debian:12
      options: --privileged --init
    env:
      CCACHE_DIR: /var/cache/ccache
      CCACHE_MAXSIZE: 1G
    steps:
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git jq lintian zstd
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Check the tag
        if: github.ref_type == 'tag'
        shell: bash
        run: |
          if ! grep -qF "project(shoal VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt; then
            echo "The tag $GITHUB_REF_NAME is not the version in CMakeLists.txt" >&2
            exit 1
          fi
          heading=$(grep -m 1 '^## ' CHANGELOG.md)
          if [[ $heading != "## ${GITHUB_REF_NAME#v} ("????-??-??")" ]]; then
            echo "The first section of CHANGELOG.md must have the version and the date, but it is: $heading" >&2
            exit 1
          fi
          ls "cluster-tests/process/testdata/releases/${GITHUB_REF_NAME#v}.tar.xz"
      - uses: actions/cache@v4
        with:
          path: /var/cache/ccache
          key: ccache-packages-${{ matrix.arch }}-${{ github.sha }}
          restore-keys: ccache-packages-${{ matrix.arch }}-
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Build and check the packages
        env:
          OPTIMIZE: ${{ github.ref_type == 'tag' && 'yes' || '' }}
        run: |
          git config --global --add safe.directory "$PWD"
          package=$(tools/package ${OPTIMIZE:+--optimize})
          tools/package ${OPTIMIZE:+--optimize} --kit
          SHOAL_PACKAGE=$package python3 tools/packaging/package_test.py
      - name: List the judges of the gate
        id: gate
        run: echo "names=$(tools/release-check --gate build/shoal_*.deb --json | jq -c '[.judges[].name]')" >>"$GITHUB_OUTPUT"
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.arch }}
          path: build/shoal*_${{ matrix.arch }}.*
          if-no-files-found: error

  install:
    name: Install on ${{ matrix.runner }}
    needs: packages
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-22.04, ubuntu-24.04, ubuntu-22.04-arm, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages-${{ endsWith(matrix.runner, '-arm') && 'arm64' || 'amd64' }}
      - name: Install the package beside Docker
        run: sudo apt-get update && sudo apt-get install -y --no-remove ./shoal_*.deb busybox-static
      - name: Build an image
        run: |
          install -D "$(command -v busybox)" image/busybox
          echo hello >image/index.html
          tar -C image -c . | docker import --change 'CMD ["/busybox", "httpd", "-f", "-p", "8080"]' - app:1
          docker save app:1 -o app.tar
      - name: Run it behind the Ingress
        run: |
          shoal create localhost
          sudo shoal doctor
          echo "$(hostname -I | cut -d ' ' -f 1) app.example.com" | sudo tee -a /etc/hosts
          shoal deploy ./app.tar --host app.example.com --port 8080
          curl --fail --insecure --max-time 10 https://app.example.com | grep hello
      - if: failure()
        run: sudo journalctl --no-pager --unit shoal --unit containerd

  readme:
    name: The README's commands on Ubuntu
    if: github.event.schedule == '17 2 * * *' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: sudo tools/quickstart
      - run: sudo tools/test

  groups:
    name: List the judges
    if: github.event.schedule == '43 8 * * 6' || inputs.judges
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        run: |
          tools/release-check --json >"$RUNNER_TEMP/judges.json" || [ $? = 1 ]
          names=$(jq -ce '[.judges[].group] | unique' "$RUNNER_TEMP/judges.json")
          echo "names=$names" >>"$GITHUB_OUTPUT"

  judges:
    name: Scheduled judges
    needs: groups
    uses: ./.github/workflows/judges.yml
    with:
      names: ${{ needs.groups.outputs.names }}

  gate:
    name: Gate
    if: github.ref_type == 'tag'
    needs: packages
    uses: ./.github/workflows/judges.yml
    with:
      names: ${{ needs.packages.outputs.gate }}
      gate: true

  release:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: [build, install, gate]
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
      - uses: actions/download-artifact@v4
        with:
          name: assurance-gate
          path: assurance
      - name: Sign the release
        env:
          # The address of the releases. install.sh gets it from here.
          RELEASES: ${{ github.server_url }}/${{ github.repository }}/releases/download
          KEY: ${{ secrets.RELEASE_KEY }}
        run: |
          (umask 077 && printenv KEY >"$RUNNER_TEMP/key")
          tools/packaging/sign-release packages "$RELEASES/$GITHUB_REF_NAME" "$RUNNER_TEMP/key"
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk '/^## / { section++; next } section == 1' CHANGELOG.md |
            sed -E "s|\]\(([^):]+)\)|]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/\1)|g" >notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "shoal ${GITHUB_REF_NAME#v}" --notes-file notes.md \
            packages/* assurance/assurance.md
