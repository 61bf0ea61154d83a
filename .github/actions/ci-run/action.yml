name: .ci/run
description: Installs the JDK, Go and micromamba, and runs .ci/run.

inputs:
  arguments:
    description: The arguments of .ci/run. Without any, the gate runs.
    default: ""

runs:
  using: composite
  steps:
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
    # The caches of the setup actions do not reach root's home.
    - uses: actions/cache@v6
      with:
        path: ${{ runner.temp }}/cache
        key: ci-run-${{ inputs.arguments || 'gate' }}-${{ hashFiles('pom.xml', 'compat/*/go.sum') }}
    - shell: bash
      run: |
        for folder in .m2/repository go/pkg/mod/cache/download .cache/go-build; do
          sudo mkdir -p "$RUNNER_TEMP/cache/$folder" "/root/$folder"
          sudo mount --bind "$RUNNER_TEMP/cache/$folder" "/root/$folder"
        done
    # Ubuntu denies user namespaces to the unprivileged user of the part portability.
    - shell: bash
      run: sudo sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0
    # As root, because the script installs packages, and tests mount disk images and create
    # namespaces.
    - shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
      run: sudo --preserve-env --set-home env "PATH=$PATH" .ci/run $ARGUMENTS
    # The runner's user saves the cache. A later run must not find this run's artifacts in it.
    - shell: bash
      run: |
        sudo rm -rf "$RUNNER_TEMP/cache/.m2/repository/io/quorate"
        sudo chown -R "$(id -u)" "$RUNNER_TEMP/cache"
    - if: failure()
      uses: actions/upload-artifact@v7
      with:
        name: reports-${{ inputs.arguments || 'gate' }}
        path: |
          src/test/seeds.txt
          target/*.log
          target/*-reports
        retention-days: 14
        overwrite: true
