package io.quorate.testkit;

import java.nio.file.Files;
import java.nio.file.Path;

/** The earlier versions of etcd that {@code compat/older-etcd} installs, in upgrade order. */
public enum OlderEtcd {
  V3_4("3.4"),
  /** Does not keep the member list in its backend up to date. */
  V3_5_EARLY("3.5.16"),
  V3_5("3.5.37"),
  V3_6("3.6.5");

  private static final String VARIABLE = "QUORATE_OLDER_ETCD";

  private final String version;

  OlderEtcd(String version) {
    this.version = version;
  }

  /** Returns etcd, etcdctl or, since 3.5, etcdutl; or skips the test. */
  public Path program(String name) {
    Path program = Path.of(System.getenv().getOrDefault(VARIABLE, ""), version, name);
    return Files.isExecutable(program)
        ? program.toAbsolutePath()
        : Programs.missing(name + " " + version, "it is not in " + VARIABLE);
  }

  @Override
  public String toString() {
    return version;
  }
}
