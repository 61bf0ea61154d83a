package io.quorate.node.datadir;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The names inside a data directory that the configuration needs. {@code DataDir} describes the
 * whole directory.
 */
public final class DataDirLayout {
  /** Holds everything that the member stores, below the data directory. */
  public static final String MEMBER = "member";

  /** The file below {@link #MEMBER} that says which member the directory belongs to. */
  public static final String IDENTITY = "identity";

  /** Holds self-signed certificates, below the data directory, as in etcd. */
  public static final String FIXTURES = "fixtures";

  private DataDirLayout() {}

  /** Whether {@code dataDir} belongs to a member already. */
  public static boolean isInitialized(Path dataDir) {
    return Files.exists(dataDir.resolve(MEMBER).resolve(IDENTITY));
  }
}
