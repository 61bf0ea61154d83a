package io.quorate.tools.utl.backup;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.plan.Request;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Chooses the backups of one cluster, or one backup. */
final class ChainFlags {
  private static final int RADIX = 16;

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      description = "use only the backups of this cluster or timeline, as shown by list")
  private Optional<String> clusterId = Optional.empty();

  @Option(
      names = "--backup",
      paramLabel = "NAME",
      description = "use this backup, and no later one")
  private Optional<String> backup = Optional.empty();

  /** A request for {@code point} in the chosen backups. */
  Request request(Request.Point point, Optional<String> users, Optional<Long> connected)
      throws BackupException {
    return new Request(point, id("--cluster-id", clusterId), backup, users, connected);
  }

  /** The cluster ID that is the value of {@code flag}. */
  static Optional<Long> id(String flag, Optional<String> text) throws BackupException {
    try {
      return text.map(id -> Long.parseUnsignedLong(id, RADIX));
    } catch (NumberFormatException e) {
      throw new BackupException(flag + " is " + text.get() + ", not hexadecimal", e);
    }
  }
}
