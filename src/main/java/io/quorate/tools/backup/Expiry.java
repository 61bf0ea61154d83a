package io.quorate.tools.backup;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Stores the retention policy of a target, and deletes the chains that have expired by it. Nothing
 * expires by a policy that is not stored. All methods block.
 */
record Expiry(BackupFiles files, Retention.Flags flags, Consumer<String> notes) {
  /**
   * Gives the default to a target without a policy, unless a job of an earlier release may keep
   * more there. A single run cannot know that, whether cron or an operator has started it. A job
   * can: it has always applied the default, so the target has no more than that keeps.
   */
  void adoptDefault(Listing listing, long cluster, Instant now) throws IOException {
    boolean isOwnTarget =
        flags.isRepeated()
            && Retention.DEFAULT.expired(listing.parts(), cluster, now).stream()
                .allMatch(listing::isMarked);
    if (!listing.hasPolicy() && !flags.setsAny() && (listing.parts().isEmpty() || isOwnTarget)) {
      store(Retention.DEFAULT, "");
    }
  }

  /**
   * Stores what the flags change, and deletes the expired chains.
   *
   * @param added the part that this run has verified; its chain stays, since that of another job
   *     may yet turn out to be damaged
   * @return false after a warning that nothing can expire
   */
  boolean run(BackupPart added, Instant now) throws IOException {
    Listing listing = files.listing();
    Optional<Retention> policy;
    try {
      policy = policy(listing);
    } catch (IOException e) {
      throw new BackupException("no backup is deleted: " + e.getMessage(), e);
    }
    if (policy.isEmpty()) {
      notes.accept(
          "Warning: no backup is deleted: the target has no retention policy; give --keep or"
              + " --keep-for to the scheduled job, and upgrade it");
      return false;
    }
    // Its time is then that of an earlier part, so the backups of many days would count as one.
    if (added.time().isAfter(now.plus(Backup.CLOCK_SKEW_MAX))) {
      notes.accept("Warning: no backup is deleted: the last one is dated in the future");
      return false;
    }
    List<BackupPart> expired =
        policy.get().expired(listing.parts(), added.cluster(), now).stream()
            .filter(part -> !part.baseTime().equals(added.baseTime()))
            .toList();
    if (!expired.stream().allMatch(listing::isMarked)) {
      // A listing is not atomic: it may have another job's base, but not the mark before it.
      Listing later = files.listing();
      delete(expired.stream().filter(part -> !later.isMarked(part)).toList(), policy.get());
    }
    return true;
  }

  private Optional<Retention> policy(Listing listing) throws IOException {
    Optional<Retention> stored;
    try {
      stored = RetentionFile.read(files.target(), listing);
    } catch (BackupException.Damaged e) {
      if (!flags.setsAll()) {
        throw e;
      }
      return Optional.of(store(flags.applyTo(Retention.DEFAULT), "; it was damaged"));
    }
    Retention wanted = flags.applyTo(stored.orElse(Retention.DEFAULT));
    if (!flags.setsAny() || stored.equals(Optional.of(wanted))) {
      return stored;
    }
    return Optional.of(store(wanted, stored.map(old -> "; it was " + old).orElse("")));
  }

  private Retention store(Retention policy, String former) throws IOException {
    RetentionFile.write(files.target(), policy);
    notes.accept("the retention policy of the target is now " + policy + former);
    return policy;
  }

  /** Names each chain before it deletes it, so that an interruption hides none. */
  private void delete(List<BackupPart> parts, Retention policy) throws IOException {
    for (List<BackupPart> chain :
        parts.stream()
            .collect(Collectors.groupingBy(BackupPart::baseTime, TreeMap::new, Collectors.toList()))
            .values()) {
      BackupPart first = chain.get(0);
      BackupPart last = chain.get(chain.size() - 1);
      String content =
          first.isBase()
              ? "revisions %d to %d, until %s"
                  .formatted(first.revision(), last.revision(), last.time())
              : "changes without a base";
      notes.accept(
          "deleting chain %s (%s), expired by %s".formatted(first.chainName(), content, policy));
      files.delete(chain);
    }
  }
}
