package io.quorate.node.integrity;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.node.members.ClusterMembers;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.lmdb.QuarantinedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The quarantine of a corrupt store, as recorded on disk. While it lasts, the store is kept but not
 * read, and no client is answered. The member takes part in consensus with its log, which is
 * intact, until a snapshot has replaced the store.
 *
 * @param reason what was found, in one line
 * @param cluster the members known then, which are asked for a snapshot
 */
public record Quarantine(String reason, ClusterMembers cluster) {
  private static final Logger LOG = FieldLogger.of(Quarantine.class);
  private static final String NAME = "quarantine";

  /** Whether the store in {@code dir} is in quarantine. */
  public static boolean isIn(Path dir) {
    return Files.exists(dir.resolve(NAME));
  }

  /** The quarantine of the store in {@code dir}; null if it has none. */
  public static @Nullable Quarantine read(Path dir) throws IOException {
    Path file = dir.resolve(NAME);
    if (!Files.exists(file)) {
      return null;
    }
    ByteReader in = new ByteReader(Bytes.wrap(Files.readAllBytes(file)));
    int version = in.get();
    if (version != FormatVersions.QUARANTINE) {
      throw new IOException(
          "quarantine format " + version + ", expected " + FormatVersions.QUARANTINE);
    }
    return new Quarantine(in.getText(), ClusterMembers.decode(in.getBytes()));
  }

  /**
   * Finishes what the last process has left undone in {@code dir}: keeps a store that is in
   * quarantine, or ends the quarantine if its replacement is installed. Blocks.
   *
   * @return the quarantine, if it lasts; otherwise null
   */
  static @Nullable Quarantine resume(Path dir) throws IOException {
    Quarantine found = read(dir);
    if (found != null) {
      QuarantinedStore.keep(dir);
    }
    if (found != null && !isReplaced(dir)) {
      return found;
    }
    end(dir);
    return null;
  }

  /** Whether a snapshot is installed beside the kept store in {@code dir}. Blocks. */
  public static boolean isReplaced(Path dir) throws IOException {
    return QuarantinedStore.isKept(dir) && QuarantineExit.appliedIndex(dir) > 0;
  }

  /** Records the quarantine of the store in {@code dir}, durably. */
  void write(Path dir) throws IOException {
    Bytes bytes =
        new ByteWriter(512)
            .put(FormatVersions.QUARANTINE)
            .putText(reason)
            .putBytes(cluster.encode())
            .toBytes();
    DurableFile.replace(dir.resolve(NAME), bytes.toArray());
  }

  /** Removes the record, durably, and then sets the kept store aside, if there is one. */
  static void end(Path dir) throws IOException {
    if (isIn(dir)) {
      DurableFile.remove(dir.resolve(NAME));
    }
    QuarantinedStore.setAside(dir)
        .ifPresent(aside ->
            LOG.atWarn()
                .addKeyValue("path", aside)
                .log("the replaced store is set aside; delete it when you no longer need it"));
  }
}
