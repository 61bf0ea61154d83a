package io.quorate.tools.offline;

import io.quorate.base.Plural;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.storage.journal.LogContent;
import io.quorate.storage.journal.LogFiles;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the check of a member's files or of a snapshot has found.
 *
 * @param found one line for each part that is intact
 * @param damage one line for each part that is not
 */
public record Verification(List<String> found, List<String> damage) {
  /** Copies the lists. */
  public Verification {
    found = List.copyOf(found);
    damage = List.copyOf(damage);
  }

  /** Checks log and store of a stopped member, and whether they fit together. Blocks. */
  public static Verification of(MemberFiles files) throws IOException, DataDirException {
    Diagnosis diagnosis = Diagnosis.of(files);
    List<String> found = new ArrayList<>();
    List<String> damage = new ArrayList<>();
    if (diagnosis.log() != null) {
      found.add(describe(diagnosis.log(), diagnosis.reset()));
      diagnosis.log().repairs().forEach(repair -> found.add("log: the next start " + repair));
    }
    if (diagnosis.logDamage() != null) {
      damage.add(String.valueOf(diagnosis.logDamage().getMessage()));
    }
    if (diagnosis.store() != null) {
      found.add(
          "store: revision %d, applied entry %d"
              .formatted(
                  diagnosis.store().meta().revision(), diagnosis.store().meta().appliedIndex()));
    }
    if (!diagnosis.storeDamage().isEmpty()) {
      damage.add("store is corrupt: " + files.store() + ": " + diagnosis.storeDamage());
    }
    String contradiction = diagnosis.contradiction();
    if (!contradiction.isEmpty()) {
      damage.add(contradiction);
    }
    ReplayDryRun replay = diagnosis.replay(files);
    if (replay != null) {
      (replay.failed() ? damage : found).add(replay.line());
    }
    return new Verification(found, damage);
  }

  /**
   * Operators choose a survivor by this line, as Raft chooses a leader. So it has the term of the
   * last entry: the member's own term also rises with elections that it has lost.
   *
   * @param reset what the next start replaces the log by, if anything
   */
  private static String describe(LogFiles log, @Nullable LogContent reset) throws IOException {
    LogContent content = reset == null ? log.content(0) : reset;
    long last = content.lastIndex();
    return "log: entries %d to %d, term %d at the last entry"
        .formatted(reset == null ? log.firstIndex() : last + 1, last, content.termAt(last));
  }

  /**
   * Checks the digest of a snapshot, if it has one, and all of its rows. Blocks.
   *
   * @throws io.quorate.storage.lmdb.BadSnapshotException if it is damaged
   */
  public static Verification ofSnapshot(Path path) throws IOException {
    try (SnapshotFile file = SnapshotFile.open(path)) {
      SnapshotFile.SnapshotStatus status = new AnySnapshot(path, false).status((read, all) -> {});
      return new Verification(
          List.of(
              "snapshot: revision %d, %s%s"
                  .formatted(
                      status.revision(),
                      Plural.of(status.keys(), "key"),
                      file.hasDigest() ? "" : "; it has no digest")),
          List.of());
    }
  }
}
