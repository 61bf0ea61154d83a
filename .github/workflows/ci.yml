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

# A new commit cancels the run of its pull request. Every push to main gets its own run, because
# the gate selects tests by what the push has changed.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  verify:
    name: mvn verify on JDK ${{ matrix.java }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: mvn -B -ntp verify

  platforms:
    name: ${{ matrix.os }} with JDK ${{ matrix.java }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025, ubuntu-24.04-arm]
        java: [17, 25]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - name: The commands of the README
        if: runner.os != 'Windows'
        timeout-minutes: 40
        run: |
          bin/quorate serve --data-dir "$RUNNER_TEMP/data" &
          member=$!
          until bin/quorate ctl endpoint health; do kill -0 "$member"; sleep 1; done
          bin/quorate ctl put greeting hello
          test "$(bin/quorate ctl get greeting --print-value-only)" = hello
          kill "$member"
          mvn -B -ntp verify
      - if: ${{ !cancelled() }}
        run: .ci/platform-check

  gate:
    name: .ci/run${{ matrix.arguments && ' ' }}${{ matrix.arguments }}
    if: github.event_name == 'pull_request' || github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        arguments: ["", deferred]
    env:
      QUORATE_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
    steps:
      # The history contains the base and the last release, which the upgrade test builds.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/ci-run
        with:
          arguments: ${{ matrix.arguments }}

  full:
    name: .ci/run full ${{ matrix.part }}
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        part: [unit, simulation, seeded, clusters, proof, clients, examples, chart, undo, windows]
    steps:
      - uses: actions/checkout@v5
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
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/ci-run
        with:
          arguments: explore 60
