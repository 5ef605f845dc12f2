# Runs judges of tools/release-check for ci.yml, and fails unless all have passed.
name: Judges

on:
  workflow_call:
    inputs:
      names:
        description: A JSON list of judges or groups. Each gets a job, because a job may take only six hours.
        type: string
        required: true
      gate:
        description: The judges are those of the gate, and test the artifact packages-amd64.
        type: boolean

env:
  KIND: ${{ inputs.gate && 'gate' || 'scheduled' }}
  GATE: ${{ inputs.gate && '--gate=build/packages/shoal_amd64.deb' || '' }}

jobs:
  run:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(inputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: debian:12
      options: --privileged --init --cgroupns=host --volume /tmp --volume /lib/modules:/lib/modules:ro
    steps:
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git zstd
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          fetch-depth: 0  # results count the commits
      - uses: actions/setup-go@v5
        with:
          go-version-file: cluster-tests/conformance/go.mod
          cache: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/download-artifact@v4
        if: inputs.gate
        with:
          name: packages-amd64
          path: build/packages
      - name: Run the judges
        timeout-minutes: 340
        env:
          NAME: ${{ matrix.name }}
        run: |
          git config --global --add safe.directory "$PWD"
          tools/setup
          sysctl -w vm.mmap_rnd_bits=28  # the sanitizers of g++ 12 do not start with more
          tools/release-check ${GATE:+"$GATE"} --again "$NAME"
      - name: Collect the new results
        if: always()
        run: mkdir -p build/results && find tools/dev/release/results -name '*.json' -newer build/release-check/lock -exec cp {} build/results ';'
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: results-${{ env.KIND }}-${{ matrix.name }}
          path: build/results
          overwrite: true
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: logs-${{ env.KIND }}-${{ matrix.name }}
          path: build/release-check
          overwrite: true

  verdict:
    name: Verdict
    needs: run
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/download-artifact@v4
        if: inputs.gate
        with:
          name: packages-amd64
          path: build/packages
      - run: rm -rf tools/dev/release/results  # only those of this run count
      - uses: actions/download-artifact@v4
        with:
          pattern: results-${{ env.KIND }}-*
          path: tools/dev/release/results
          merge-multiple: true
      - name: Show the page, and fail unless all judges have passed
        run: |
          tools/release-check --page
          cat docs/reference/assurance.md >>"$GITHUB_STEP_SUMMARY"
          tools/release-check ${GATE:+"$GATE"} --list
      - uses: actions/upload-artifact@v4
        with:
          name: assurance-${{ env.KIND }}
          path: docs/reference/assurance.md
          overwrite: true
