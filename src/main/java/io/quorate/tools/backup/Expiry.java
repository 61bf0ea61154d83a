package io.quorate.tools.backup;

import io.quorate.base.Ancestry;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Stores the retention policy of a target, and deletes the chains that have expired by it. All
 * methods block.
 */
record Expiry(
    BackupFiles files, Backup.History cluster, Retention.Flags flags, Consumer<String> notes) {
  private static final String NO_POLICY =
      "Warning: no backup is deleted yet: the target has no retention policy; run one backup with"
          + " --keep or --keep-for";

  /** What a backup can do after {@link #makeRoom}. */
  enum Freed {
    /** Nothing was deleted. */
    NONE,
    /** It can try again. */
    MADE,
    /** It can try again, but must not continue the newest chain, which is damaged. */
    MADE_FOR_BASE
  }

  /** Stores the default policy, unless the target has received one in the meantime. */
  void storeDefault() throws IOException {
    if (!files.has(RetentionFile.NAME)) {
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
    Optional<Retention> policy;
    try {
      policy = policy(added.isBase());
    } catch (IOException e) {
      throw new BackupException("no backup is deleted: " + e.getMessage(), e);
    }
    if (policy.isEmpty()) {
      notes.accept(NO_POLICY);
      return false;
    }
    if (isInFuture(added, now)) {
      return false;
    }
    Listing listing = files.listing();
    long timeline = listing.timeline(added);
    List<BackupPart> expired = without(added, expired(policy.get(), timeline, now));
    if (!added.isBase() && !expired.isEmpty() && policy.get().chains() == 1) {
      // Only a base that this run has not read would be left.
      expired = sparing(newestIntact(listing.chains(timeline)), expired);
    }
    delete(expired, policy.get());
    return true;
  }

  /**
   * Deletes the expired chains after the target has refused a file. No new backup replaces them
   * yet, so the newest chain that can be read to its end stays. The policy is stored only
   * afterwards, since even that may not fit.
   */
  Freed makeRoom(long timeline, Instant now) throws IOException {
    List<Chain> chains = Chain.of(inherited(timeline));
    if (chains.isEmpty() || isInFuture(chains.get(chains.size() - 1).last(), now)) {
      return Freed.NONE;
    }
    Optional<Retention> known = flags.setsAll() ? storedIfIntact() : stored();
    if (known.isEmpty() && !flags.setsAny()) {
      notes.accept(NO_POLICY);
      return Freed.NONE;
    }
    Retention policy = flags.applyTo(known.orElse(Retention.DEFAULT));
    List<BackupPart> expired = expired(policy, timeline, now);
    Optional<Chain> intact = expired.isEmpty() ? Optional.empty() : newestIntact(chains);
    if (!delete(sparing(intact, expired), policy)) {
      return Freed.NONE;
    }
    return intact.equals(Optional.of(chains.getLast())) ? Freed.MADE : Freed.MADE_FOR_BASE;
  }

  /** Its time is then that of an earlier part, so the backups of many days would count as one. */
  private boolean isInFuture(BackupPart last, Instant now) {
    boolean isAhead = last.time().isAfter(now.plus(Backup.CLOCK_SKEW_MAX));
    if (isAhead) {
      notes.accept("Warning: no backup is deleted: the last one is dated in the future");
    }
    return isAhead;
  }

  private List<BackupPart> expired(Retention policy, long timeline, Instant now)
      throws IOException {
    Listing listing = files.listing();
    return policy.expired(inherited(timeline), now).stream()
        .filter(part -> !listing.isMarked(part))
        .toList();
  }

  /** The policy spans the ancestors of the cluster, unless a member may still need their files. */
  private List<BackupPart> inherited(long timeline) throws IOException {
    Listing listing = files.listing();
    boolean isAlone = listing.parts().stream().allMatch(part -> listing.timeline(part) == timeline);
    Ancestry ancestry = isAlone || cluster.awaitsMember() ? Ancestry.NONE : cluster.ancestry();
    return new Catalog(listing, ancestry.forks()).inherited(timeline);
  }

  /** Without an intact chain, any of the others may be the best that is left. */
  private static List<BackupPart> sparing(Optional<Chain> intact, List<BackupPart> expired) {
    return intact.map(chain -> without(chain.base(), expired)).orElse(List.of());
  }

  private static List<BackupPart> without(BackupPart ofChain, List<BackupPart> parts) {
    return parts.stream().filter(part -> !part.baseTime().equals(ofChain.baseTime())).toList();
  }

  private Optional<Chain> newestIntact(List<Chain> chains) throws IOException {
    for (int i = chains.size() - 1; i >= 0; i--) {
      Chain chain = chains.get(i);
      Optional<String> fault = chain.gap();
      try {
        for (BackupPart part : chain.parts()) {
          files.verify(part);
        }
      } catch (BackupException.Damaged e) {
        fault = Optional.of(String.valueOf(e.getMessage()));
      }
      if (fault.isEmpty()) {
        return Optional.of(chain);
      }
      notes.accept("Warning: cannot verify chain " + chain.base().chainName() + ": " + fault.get());
    }
    return Optional.empty();
  }

  /** Another run may have stored the first policy since the target was listed. */
  private Optional<Retention> stored() throws IOException {
    return files.listing().hasPolicy() || files.has(RetentionFile.NAME)
        ? RetentionFile.read(files.target(), files.listing())
        : Optional.empty();
  }

  private Optional<Retention> storedIfIntact() throws IOException {
    try {
      return stored();
    } catch (BackupException.Damaged e) {
      return Optional.empty();
    }
  }

  private Optional<Retention> policy(boolean isAfterBase) throws IOException {
    Optional<Retention> stored;
    try {
      stored = stored();
    } catch (BackupException.Damaged e) {
      if (!flags.setsAll()) {
        throw e;
      }
      return Optional.of(store(flags.applyTo(Retention.DEFAULT), "; it was damaged"));
    }
    Retention wanted = flags.applyTo(stored.orElse(Retention.DEFAULT));
    if (!flags.setsAny() || stored.equals(Optional.of(wanted))) {
      if (isAfterBase && stored.isPresent()) {
        renew(stored.get());
      }
      return stored;
    }
    return Optional.of(store(wanted, stored.map(old -> "; it was " + old).orElse("")));
  }

  /** A lifecycle rule deletes by age, so the policy must be as young as the newest base. */
  private void renew(Retention policy) throws IOException {
    try {
      RetentionFile.write(files.target(), policy);
    } catch (BackupException.NotStored e) {
      // Some buckets refuse to replace a young object.
      notes.accept("Warning: " + e.getMessage());
    }
  }

  private Retention store(Retention policy, String former) throws IOException {
    RetentionFile.write(files.target(), policy);
    notes.accept("the retention policy of the target is now " + policy + former);
    if (files.target().names().contains(Listing.PENDING_POLICY)) {
      files.target().delete(Listing.PENDING_POLICY);
    }
    return policy;
  }

  /**
   * Whether another run has deleted an older chain that the listing still has. It may have relied
   * on one of {@code expired} for the same day, so these wait for the next run.
   */
  private boolean isOutdated(List<BackupPart> expired) throws IOException {
    BackupPart newest = expired.get(expired.size() - 1);
    for (Chain chain : files.listing().chains(files.listing().timeline(newest))) {
      BackupPart base = chain.base();
      if (base.time().isBefore(newest.baseTime())
          && !expired.contains(base)
          && !files.has(base.name())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Names each chain before it deletes it, so that an interruption hides none.
   *
   * @return whether it has deleted any
   */
  private boolean delete(List<BackupPart> parts, Retention policy) throws IOException {
    if (parts.isEmpty() || isOutdated(parts)) {
      return false;
    }
    boolean hasDeleted = false;
    for (List<BackupPart> chain :
        parts.stream()
            .collect(Collectors.groupingBy(BackupPart::baseTime, TreeMap::new, Collectors.toList()))
            .values()) {
      BackupPart first = chain.get(0);
      // Another job may have marked it during or after the listing.
      if (files.has(first.markName())) {
        continue;
      }
      BackupPart last = chain.get(chain.size() - 1);
      String content =
          first.isBase()
              ? "revisions %d to %d, until %s"
                  .formatted(first.revision(), last.revision(), last.time())
              : "changes without a base";
      notes.accept(
          "deleting chain %s (%s), expired by %s".formatted(first.chainName(), content, policy));
      files.delete(chain);
      hasDeleted = true;
    }
    return hasDeleted;
  }
}
