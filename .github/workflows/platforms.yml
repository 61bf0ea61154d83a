# Systems on which no test has run yet; see docs/reference/platforms.md. Move a system to ci.yml
# once its jobs pass.
name: Platforms

on:
  schedule:
    - cron: "32 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  platforms:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025, ubuntu-24.04-arm]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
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
          ./mvnw -B -ntp verify
      - if: ${{ !cancelled() }}
        run: .ci/platform-check
