# ./test --nightly, with a machine for each stage, because a job may last only six hours.
name: nightly

on:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  stage:
    strategy:
      fail-fast: false
      matrix:
        stage: [core, lint, faults, deploy, sanitize, upgrade, platforms, soak]
    uses: ./.github/workflows/job.yml
    with:
      name: nightly-${{ matrix.stage }}
      command: ./test --nightly --stage ${{ matrix.stage }}
