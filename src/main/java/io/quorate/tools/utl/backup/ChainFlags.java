package io.quorate.tools.utl.backup;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.RestorePoint;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Chooses the backups of one cluster, or one backup. */
final class ChainFlags {
  private static final int RADIX = 16;

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      description = "cluster ID, as shown by list; default that of the last backup")
  private Optional<String> clusterId = Optional.empty();

  @Option(
      names = "--backup",
      paramLabel = "NAME",
      description = "use only this backup, its base, and the changes between them")
  private Optional<String> backup = Optional.empty();

  /** Whether the user has named a backup. */
  boolean isNamed() {
    return backup.isPresent();
  }

  /**
   * The chosen chains, at least one. {@code notes} hears if the choice of a cluster is implicit.
   */
  List<Chain> chains(BackupFiles files, Consumer<String> notes) throws IOException {
    List<BackupPart> parts = files.list();
    return backup.isPresent() ? List.of(named(backup.get(), parts)) : ofCluster(parts, notes);
  }

  /** The state of {@code chains} at {@code moment}; {@code warnings} hears of a gap before it. */
  RestorePoint at(BackupFiles files, List<Chain> chains, Instant moment, Consumer<String> warnings)
      throws IOException {
    Instant end = RestorePoint.end(chains);
    // A named backup may be the last one before the next base, and so before the moment.
    if (moment.isAfter(end) && !isNamed()) {
      throw new BackupException("the last backup is from " + end + ", before " + moment);
    }
    RestorePoint point = RestorePoint.ofMoment(files, chains, moment, warnings);
    Instant last = point.chain().last().time();
    if (moment.isAfter(last)) {
      warnings.accept(
          "Warning: no backup covers %s; the last one before it is from %s"
              .formatted(moment, last));
    }
    return point;
  }

  private Chain named(String name, List<BackupPart> parts) throws BackupException {
    if (clusterId.isPresent()) {
      throw new BackupException("--backup and --cluster-id are mutually exclusive");
    }
    BackupPart last =
        BackupPart.parse(name)
            .filter(parts::contains)
            .orElseThrow(() -> new BackupException("there is no backup with the name " + name));
    return Chain.endingWith(last, parts)
        .orElseThrow(() -> new BackupException("a part before " + name + " is missing"));
  }

  private List<Chain> ofCluster(List<BackupPart> parts, Consumer<String> notes)
      throws BackupException {
    List<Chain> all = Chain.of(parts);
    if (all.isEmpty()) {
      throw new BackupException("there is no backup");
    }
    // Not that of the last base: a cluster may come back after another one was restored from it.
    long id = Collections.max(parts, Comparator.comparing(BackupPart::time)).cluster();
    if (clusterId.isPresent()) {
      try {
        id = Long.parseUnsignedLong(clusterId.get(), RADIX);
      } catch (NumberFormatException e) {
        throw new BackupException("--cluster-id is " + clusterId.get() + ", not hexadecimal", e);
      }
    }
    long chosen = id;
    List<Chain> chains = all.stream().filter(chain -> chain.base().cluster() == chosen).toList();
    if (chains.isEmpty()) {
      throw new BackupException("there is no base of cluster " + Long.toHexString(chosen));
    }
    if (clusterId.isEmpty() && chains.size() < all.size()) {
      notes.accept(
          "using the backups of cluster %s; to use those of another cluster, pass --cluster-id"
              .formatted(chains.get(0).base().clusterText()));
    }
    return chains;
  }
}
