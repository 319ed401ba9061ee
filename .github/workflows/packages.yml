# Builds the files of a release, and keeps them as the run's artifacts. It publishes nothing.
name: packages

on:
  push:
    tags: ["*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  x86-64:
    uses: ./.github/workflows/job.yml
    with:
      name: slotmesh-x86-64
      command: |
        ./package
        SLOTMESH_DIST=$(echo dist/*.tar.gz) ./up
        ./up --down
        rm -r dist/unpacked
      results: dist

  arm64:
    uses: ./.github/workflows/job.yml
    with:
      name: slotmesh-arm64
      command: bazel/arm64 package
      results: dist/arm64
