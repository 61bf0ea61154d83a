# A tag publishes a release. Any other run rehearses it; see docs/internals/release.md.
name: Release

on:
  push:
    tags: ["v[0-9]*"]
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: release-${{ github.ref }}

defaults:
  run:
    shell: bash

jobs:
  gate:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/ci-run

  # Without caches, so that nothing from another run gets into a release.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # release/check mounts file systems and creates namespaces.
      options: --privileged --init
    outputs:
      registry: ${{ steps.build.outputs.registry }}
    steps:
      # Without Git, the checkout would not be a repository. Its folder belongs to the runner's user.
      - name: Install Git
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git
          git config --system safe.directory '*'
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-go@v7
        with:
          go-version-file: compat/etcd/go.mod
          cache: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/release/install
      - name: Build and check
        id: build
        env:
          TAG: ${{ github.event_name == 'push' && github.ref_name || '' }}
        run: |
          QUORATE_REGISTRY=$(.ci/release/registry)
          echo "registry=$QUORATE_REGISTRY" >> "$GITHUB_OUTPUT"
          export QUORATE_REGISTRY
          .ci/release/build "$TAG"
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ github.event_name == 'push' && 'release' || 'rehearsal' }}
          path: target/release
          if-no-files-found: error
          compression-level: 0
          retention-days: ${{ github.event_name == 'push' && 14 || 1 }}
          overwrite: true
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: |
            target/*.log
            target/rehearsal/target/*.log
          retention-days: 14
          overwrite: true

  scan:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/download-artifact@v8
        with:
          name: ${{ github.event_name == 'push' && 'release' || 'rehearsal' }}
          path: target/release
      - run: .ci/release/scan

  # Only this job may write. It runs nothing that was built, and uses the runner's own programs.
  publish:
    if: github.event_name == 'push'
    needs: [gate, build, scan]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: target/release
      - run: .ci/release/publish "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
          QUORATE_REGISTRY: ${{ needs.build.outputs.registry }}
