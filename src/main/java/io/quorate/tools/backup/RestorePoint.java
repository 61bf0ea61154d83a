package io.quorate.tools.backup;

import java.util.List;
import java.util.Optional;

/**
 * A state that can be restored.
 *
 * @param chain a chain that contains it, perhaps in the history of its base
 * @param revision the revision
 * @param earlier the last backup of the same history that was made at this point or before it
 * @param later the first backup that was made at this point or after it
 */
public record RestorePoint(
    Chain chain, long revision, Optional<BackupPart> earlier, BackupPart later) {
  /** The state that one backup of {@code chain} has seen. */
  public static RestorePoint of(Chain chain, BackupPart part) {
    return new RestorePoint(chain, part.revision(), Optional.of(part), part);
  }

  /** The changes that a restore reads, in order: those with writes, and the last compaction. */
  public List<BackupPart> changes() {
    return chain.changes().stream()
        .filter(part ->
            earlier.equals(Optional.of(part)) || (!part.isIdle() && part.after() < revision))
        .toList();
  }
}
