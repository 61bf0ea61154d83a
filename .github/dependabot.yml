version: 2

updates:
  # compat/junit5 is left out, because it tests the oldest supported JUnit.
  - package-ecosystem: maven
    directories: [/, /examples/*, /compat/jetcd]
    schedule:
      interval: weekly
    # A dependency joins the first group that matches. Other major updates come one by one.
    groups:
      # Pekko refuses to start with modules of different versions.
      pekko:
        patterns:
          - "org.apache.pekko:*"
          - "org.scala-lang:*"
      maven:
        patterns: ["*"]
        update-types: [minor, patch]
    ignore:
      # bin/set-version sets these.
      - dependency-name: "io.quorate:*"
      # Pekko's artifacts are built for one minor version of Scala.
      - dependency-name: "org.scala-lang:*"
        update-types: [version-update:semver-major, version-update:semver-minor]

  - package-ecosystem: gomod
    directories: [/compat/etcd, /compat/go, /compat/kubernetes]
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]
    ignore:
      # The reference is etcd.version of pom.xml, from which compat/recorded was recorded.
      - dependency-name: "go.etcd.io/etcd/*"

  - package-ecosystem: npm
    directory: /compat/node
    schedule:
      interval: monthly
    groups:
      npm:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
