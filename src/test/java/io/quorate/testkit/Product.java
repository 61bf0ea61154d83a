package io.quorate.testkit;

import java.nio.file.Path;
import java.util.List;

/** The stores that a test runs on. The command lines of etcd skip the test if it is missing. */
public enum Product {
  QUORATE,
  ETCD;

  /** The command line of the server. */
  public List<String> server() {
    return this == ETCD ? Servers.etcd() : Servers.underTest();
  }

  /** The command line of the tool {@code ctl} or {@code utl}. */
  public List<String> tool(String name) {
    return this == ETCD
        ? List.of(Servers.etcdProgram("etcd" + name).toString())
        : List.of(Path.of("bin/quorate").toAbsolutePath().toString(), name);
  }
}
