# The job that the other workflows call: one command, as root on Debian 12.
name: job

on:
  workflow_call:
    inputs:
      name:
        description: Names the job's cache and its artifacts.
        type: string
        required: true
      command:
        type: string
        required: true
      results:
        description: The files to keep if the command succeeds.
        type: string

permissions:
  contents: read

jobs:
  run:
    name: ${{ inputs.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360 # The limit of a hosted runner.
    container:
      image: debian:12-slim
      # The tests create namespaces, mounts and containers, and need a process 1 that reaps daemons.
      options: --privileged --init --shm-size 1g
    env:
      LANG: C.UTF-8
    steps:
      - name: Prepare the system
        id: system
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends ca-certificates git python3 zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          echo "week=$(date +%G-%V)" >>"$GITHUB_OUTPUT"
          # The runner changes HOME, but Bazel and the linters use the account's folder.
          printf 'home=%s\n' ~root >>"$GITHUB_OUTPUT"

      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # The stage upgrade builds earlier releases.
          persist-credentials: false

      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none

      - name: Install GCC and Node.js
        run: bazel/install_toolchain /usr/local gcc node

      # Bazel never prunes its cache, so each week begins a new one. Packages use none.
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        if: ${{ !inputs.results }}
        with:
          path: |
            ${{ steps.system.outputs.home }}/.cache/slotmesh-bazel
            ${{ steps.system.outputs.home }}/.cache/slotmesh-lint/passed
            ~/.cache/slotmesh-releases
          key: ${{ inputs.name }}-${{ steps.system.outputs.week }}

      - name: Run
        env:
          COMMAND: ${{ inputs.command }}
        run: bash -ec "$COMMAND"

      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: inputs.results
        with:
          name: ${{ inputs.name }}
          path: ${{ inputs.results }}
          if-no-files-found: error

      - name: Keep the logs of failed tests
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: ${{ inputs.name }}-logs
          path: /tmp/slotmesh-e2e-*/**/*log
          if-no-files-found: ignore
          retention-days: 7
