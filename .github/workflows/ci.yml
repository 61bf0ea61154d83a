name: CI

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

# A new commit cancels the run of its pull request.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  verify:
    name: mvn verify
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -ntp verify

  gate:
    name: .ci/run
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      # The history contains the last release, which the upgrade test builds.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/ci-run

  full:
    name: .ci/run full ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part:
          - artifacts
          - chaos
          - clients
          - console
          - etcd
          - java-client
          - kubernetes
          - large
          - load
          - member
          - seeded
          - simulation
          - soak
          - takeover
          - tools
          - undo
          - unit
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/ci-run
        with:
          arguments: full ${{ matrix.part }}

  # Ubuntu has containerd 2, which cannot run without cgroups, and its programs lack translations.
  full-in-debian:
    name: .ci/run full ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:12
      # The parts create namespaces, and overlays in /tmp, which therefore cannot be one itself.
      options: --privileged --init --volume /tmp
    strategy:
      fail-fast: false
      matrix:
        part:
          - chart
          - kubeadm
          - kubeadm-takeover
          - filesystems
          - portability
    steps:
      # Without Git, the checkout would not be a repository. Its folder belongs to the runner's user.
      - name: Install the programs that the runner has
        run: |
          apt-get update
          DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
            bzip2 ca-certificates curl git openssl procps sudo unzip xz-utils zstd
          git config --system safe.directory '*'
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/ci-run
        with:
          arguments: full ${{ matrix.part }}

  # If a seed fails, commit the src/test/seeds.txt of this job's artifact.
  explore:
    name: .ci/run explore
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/ci-run
        with:
          arguments: explore 60
