package io.quorate.node.etcdformat;

import io.quorate.proto.files.SnapFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The {@code .snap} file from which etcd restarts, with the part of the WAL that follows it.
 *
 * @param v2Root the root directory of the v2 store; missing if the WAL begins with the cluster
 * @param nodes the voters and learners in the Raft configuration
 */
record RaftSnapshot(JsonNode v2Root, Set<Long> nodes, EtcdLog.Suffix suffix) {
  /** A v2 store that has only the membership is far smaller. */
  private static final long BYTES_MAX = 16 << 20;

  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.snap");

  /**
   * The newest intact snapshot in {@code dir} that the WAL names, or else the start of the cluster.
   * Empty if the WAL does not continue either.
   *
   * @param last the last entry to consider
   */
  static Optional<RaftSnapshot> newest(Path dir, EtcdLog log, long last) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(dir)) {
      files = all.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : files) {
      Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
      long index = name.matches() ? Long.parseUnsignedLong(name.group(2), 16) : Long.MAX_VALUE;
      if (index <= last) {
        Optional<EtcdLog.Suffix> suffix =
            log.after(Long.parseUnsignedLong(name.group(1), 16), index, last);
        Optional<RaftSnapshot> found =
            suffix.isPresent() ? read(file, suffix.get()) : Optional.empty();
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return log.after(0, 0, last).map(RaftSnapshot::empty);
  }

  private static RaftSnapshot empty(EtcdLog.Suffix suffix) {
    return new RaftSnapshot(MissingNode.getInstance(), Set.of(), suffix);
  }

  private static Optional<RaftSnapshot> read(Path file, EtcdLog.Suffix suffix) throws IOException {
    if (Files.size(file) > BYTES_MAX) {
      return Optional.of(empty(new EtcdLog.Suffix(List.of(), /* writesV2Key= */ true)));
    }
    byte[] stored = Files.readAllBytes(file);
    try {
      SnapFile snap = SnapFile.parseFrom(stored);
      if (snap.getContent().isEmpty() || SeededCrc.update(0, snap.getContent()) != snap.getCrc()) {
        return Optional.empty();
      }
      SnapFile.Content content = SnapFile.Content.parseFrom(snap.getContent());
      Set<Long> nodes = new HashSet<>(content.getMetadata().getMembers().getVotersList());
      nodes.addAll(content.getMetadata().getMembers().getLearnersList());
      JsonNode root = EtcdJson.parse(content.getV2Store().toStringUtf8()).path("Root");
      return Optional.of(new RaftSnapshot(root, nodes, suffix));
    } catch (IOException damaged) {
      return Optional.empty();
    }
  }

  /** The content of a directory of the v2 store, by name. */
  JsonNode v2Directory(String... path) {
    JsonNode children = v2Root.path("Children");
    for (String name : path) {
      children = children.path(name).path("Children");
    }
    return children;
  }

  /** Whether clients have stored keys through the v2 API. */
  boolean hasV2Keys() {
    return suffix.writesV2Key() || !v2Directory("1").isEmpty();
  }
}
