package io.quorate.tools.backup;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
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
  /** Whose users and roles to restore, if they have changed between two backups. */
  public enum Users {
    EARLIER,
    LATER
  }

  /**
   * The end of {@code chain}.
   *
   * @throws BackupException if later backups were made, but cannot be restored
   */
  static RestorePoint endOf(Chain chain) throws BackupException {
    checkComplete(chain);
    return of(chain, chain.last());
  }

  /** The state that one backup of {@code chain} has seen. */
  static RestorePoint of(Chain chain, BackupPart part) {
    return new RestorePoint(chain, part.revision(), Optional.of(part), part);
  }

  static void checkComplete(Chain chain) throws BackupException {
    if (chain.gap().isPresent()) {
      throw new BackupException(
          "%s; --backup %s restores the last backup before it"
              .formatted(chain.gap().get(), chain.last().name()));
    }
  }

  /**
   * The time of the last backup.
   *
   * @throws BackupException if there is none
   */
  public static Instant end(List<Chain> chains) throws BackupException {
    return chains.stream()
        .map(chain -> chain.last().time())
        .max(Comparator.naturalOrder())
        .orElseThrow(() -> new BackupException("there is no backup"));
  }

  /**
   * The backup that has the users and roles of this point. Their revision counts their changes, so
   * they had none between two backups that agree. Blocks.
   *
   * @throws BackupException if no backup is known to have them, and {@code choice} names none
   */
  public BackupPart users(BackupFiles files, Optional<Users> choice) throws IOException {
    boolean takesEarlier = choice.equals(Optional.of(Users.EARLIER));
    Optional<Bytes> after = usersOf(files, later);
    if (after.isEmpty()) {
      if (takesEarlier || later.isBase()) {
        return chain.base();
      }
      throw new BackupException(
          "this chain has only the users and roles of %s; to restore those, add --users earlier"
              .formatted(chain.base().time()));
    }
    if (choice.equals(Optional.of(Users.LATER))
        || (earlier.isEmpty() && after.get().equals(AuthCodec.encode(AuthState.INITIAL)))) {
      return later;
    }
    Optional<Bytes> before = earlier.isPresent() ? usersOf(files, earlier.get()) : Optional.empty();
    if (before.isEmpty()) {
      throw new BackupException(
          "the users and roles before %s are unknown; for those of that time, add --users later"
              .formatted(later.time()));
    }
    if (takesEarlier || before.equals(after)) {
      return earlier.orElseThrow();
    }
    throw new BackupException(
        ("users, roles or passwords changed at an unknown time between the backups of %s and %s;"
                + " to choose between them, add --users earlier or --users later")
            .formatted(earlier.orElseThrow().time(), later.time()));
  }

  private static Optional<Bytes> usersOf(BackupFiles files, BackupPart part) throws IOException {
    return files.head(part).map(head -> AuthCodec.encode(head.auth()));
  }

  /** The changes that a restore reads, in order: those with writes, and the last compaction. */
  List<BackupPart> changes() {
    return chain.changes().stream()
        .filter(part ->
            earlier.equals(Optional.of(part)) || (!part.isIdle() && part.after() < revision))
        .toList();
  }
}
