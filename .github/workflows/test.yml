# The stages of .ci/run, each on a machine of its own.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  stage:
    strategy:
      fail-fast: false
      matrix:
        stage: [core, lint, faults, deploy]
    uses: ./.github/workflows/job.yml
    with:
      name: ${{ matrix.stage }}
      command: |
        ./test --stage ${{ matrix.stage }} --summary /tmp/summary.json
        bazel/report_tests --allowed-skips .ci/allowed_skips.txt /tmp/summary.json
