package io.quorate.tools.utl.backup;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.Listing;
import io.quorate.tools.backup.PointSearch;
import io.quorate.tools.backup.ScratchFolder;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Chooses the backups of one cluster, or one backup. */
final class ChainFlags {
  private static final int RADIX = 16;

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      description = "cluster ID, as shown by list, if the target has several")
  private Optional<String> clusterId = Optional.empty();

  @Option(
      names = "--backup",
      paramLabel = "NAME",
      description = "use this backup, and no later one")
  private Optional<String> backup = Optional.empty();

  /** Whether the user has named a backup. */
  boolean isNamed() {
    return backup.isPresent();
  }

  /**
   * The chains to verify, at least one. {@code notes} hears if their cluster is not the only one.
   */
  List<Chain> chains(BackupFiles files, Consumer<String> notes) throws IOException {
    List<BackupPart> parts = files.list();
    if (backup.isPresent()) {
      return List.of(named(backup.get(), parts));
    }
    List<Chain> chains = ofCluster(parts);
    if (clusterId.isEmpty() && lastOfEachCluster(parts).size() > 1) {
      notes.accept(
          "using the backups of cluster %s; to use those of another cluster, pass --cluster-id"
              .formatted(chains.get(0).base().clusterText()));
    }
    return chains;
  }

  /** A search in the chosen backups. The cluster of the last one may be new and empty. */
  PointSearch search(BackupFiles files, Listing listing, ScratchFolder scratch)
      throws BackupException {
    List<BackupPart> parts = listing.parts();
    if (backup.isPresent()) {
      Chain last = named(backup.get(), parts);
      Stream<Chain> older =
          listing.chains(last.base().cluster()).stream()
              .filter(chain -> chain.base().time().isBefore(last.base().time()));
      return new PointSearch(
          files, listing, Stream.concat(older, Stream.of(last)).toList(), true, scratch);
    }
    if (clusterId.isEmpty() && lastOfEachCluster(parts).size() > 1) {
      throw new BackupException("the target has the backups of several clusters" + choices(parts));
    }
    return new PointSearch(files, listing, ofCluster(parts), false, scratch);
  }

  private static String choices(List<BackupPart> parts) {
    return lastOfEachCluster(parts).stream()
        .map(last ->
            "--cluster-id %s (revision %d of %s)"
                .formatted(last.clusterText(), last.revision(), last.time()))
        .collect(Collectors.joining(" or ", "; choose with ", ""));
  }

  /** The oldest first. A cluster may come back after another one was restored from it. */
  private static List<BackupPart> lastOfEachCluster(List<BackupPart> parts) {
    Comparator<BackupPart> byTime = Comparator.comparing(BackupPart::time);
    return parts.stream()
        .collect(Collectors.toMap(BackupPart::cluster, part -> part, BinaryOperator.maxBy(byTime)))
        .values()
        .stream()
        .sorted(byTime)
        .toList();
  }

  private Chain named(String name, List<BackupPart> parts) throws BackupException {
    BackupPart last =
        BackupPart.parse(name)
            .filter(parts::contains)
            .orElseThrow(() -> new BackupException("there is no backup with the name " + name));
    if (cluster().filter(id -> id != last.cluster()).isPresent()) {
      throw new BackupException(
          "%s is a backup of cluster %s, which --cluster-id does not name"
              .formatted(name, last.clusterText()));
    }
    return Chain.endingWith(last, parts)
        .orElseThrow(() -> new BackupException("a part before " + name + " is missing"));
  }

  private List<Chain> ofCluster(List<BackupPart> parts) throws BackupException {
    List<Chain> all = Chain.of(parts);
    if (all.isEmpty()) {
      throw new BackupException("there is no backup");
    }
    long chosen = cluster().orElse(lastOfEachCluster(parts).getLast().cluster());
    List<Chain> chains = all.stream().filter(chain -> chain.base().cluster() == chosen).toList();
    if (chains.isEmpty()) {
      throw new BackupException(
          "there is no base of cluster " + Long.toHexString(chosen) + choices(parts));
    }
    return chains;
  }

  /** The cluster that {@code --cluster-id} names. */
  private Optional<Long> cluster() throws BackupException {
    try {
      return clusterId.map(id -> Long.parseUnsignedLong(id, RADIX));
    } catch (NumberFormatException e) {
      throw new BackupException("--cluster-id is " + clusterId.get() + ", not hexadecimal", e);
    }
  }
}
