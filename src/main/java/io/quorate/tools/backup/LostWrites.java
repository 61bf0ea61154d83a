package io.quorate.tools.backup;

import io.quorate.base.Incarnation;
import io.quorate.core.mvcc.KvStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Marks the chains of a timeline with writes that it has lost without a fork, as with volumes that
 * were rolled back, since no later backup replaces them. The evidence soon passes: the cluster
 * reaches the same revisions again, and compacts them. A mark is a file of which only the name
 * counts. All methods block.
 */
record LostWrites(BackupFiles files, Backup.History cluster, Consumer<String> notes) {
  /** Whether the history of the cluster contains the end of a chain. */
  private enum Verdict {
    HELD,
    LOST,
    UNKNOWN
  }

  /**
   * Examines the newest chain, and after a loss also the older ones, back to one that the cluster
   * has. This must precede a new base, after which no run looks at them again.
   */
  void markBeforeBase(long id) throws IOException {
    Listing listing = files.listing();
    List<Chain> chains = listing.chains(id);
    for (int i = chains.size() - 1; i >= 0; i--) {
      // The writes after a missing part are evidence, too.
      BackupPart last = chains.get(i).beyond().orElse(chains.get(i).last());
      if (listing.isMarked(last)) {
        continue;
      }
      boolean isNewest = i == chains.size() - 1;
      Verdict verdict = isNewest ? examine(last) : examineOlder(last);
      if (verdict == Verdict.LOST) {
        mark(last);
      } else if (verdict == Verdict.HELD || isNewest) {
        return;
      }
    }
  }

  /**
   * Marks the newest chain if the cluster has since started empty under the same ID. This evidence
   * outlasts compactions, but must also precede a new base.
   */
  void markIfBootstrappedAgain(long id, long incarnation) throws IOException {
    Listing listing = files.listing();
    Optional<Chain> newest = listing.newest(id);
    if (newest.isPresent()
        && newest.get().revision() > KvStore.FIRST_REVISION
        && !listing.isMarked(newest.get().base())
        && Incarnation.differ(incarnationOf(newest.get().last()), incarnation)
        && examine(newest.get().last()) != Verdict.HELD) {
      mark(newest.get().last());
    }
  }

  private long incarnationOf(BackupPart part) throws IOException {
    try {
      return files.head(part).map(PartHead::incarnation).orElse(Incarnation.UNKNOWN);
    } catch (BackupException.Damaged e) {
      return Incarnation.UNKNOWN;
    }
  }

  /**
   * Marks the losses that a release without marks has found. All that shows them is a next base
   * with a lower revision. Two jobs that overlap leave that too, so the cluster may refute it.
   */
  void markEarlierLosses(Listing listing, long id) throws IOException {
    List<Chain> chains = listing.chains(id);
    long lowest = Long.MAX_VALUE;
    for (int i = chains.size() - 1; i >= 0; i--) {
      BackupPart last = chains.get(i).last();
      if (last.revision() > lowest
          && !listing.isMarked(last)
          && examineOlder(last) != Verdict.HELD) {
        mark(last);
      }
      lowest = Math.min(lowest, chains.get(i).base().revision());
    }
  }

  /** Marks the chain of {@code part}. */
  void mark(BackupPart part) throws IOException {
    String text = "The cluster has lost writes of this chain. It is kept while this file exists.\n";
    try {
      files
          .target()
          .write(part.markName(), out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    } catch (BackupException.NotStored e) {
      // A full volume still takes an empty file.
      files.target().write(part.markName(), out -> {});
    }
    notes.accept("Warning: " + part.markText());
  }

  private Verdict examine(BackupPart last) throws IOException {
    // This needs neither the key of the chain nor a fingerprint.
    if (last.revision() > cluster.revision()) {
      return Verdict.LOST;
    }
    try {
      Optional<PartHead> head = files.head(last);
      if (head.isEmpty()) {
        return Verdict.UNKNOWN;
      }
      return cluster.continuation(last.revision(), head.get().end(), last.revision()).isPresent()
          ? Verdict.HELD
          : Verdict.LOST;
    } catch (BackupException.Damaged | BackupException.Discontinued e) {
      return Verdict.UNKNOWN;
    }
  }

  /** An older chain may be in an archive that cannot be read, which must not stop all backups. */
  private Verdict examineOlder(BackupPart last) throws IOException {
    try {
      return examine(last);
    } catch (BackupException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      notes.accept(
          "Warning: cannot check chain %s for lost writes: %s"
              .formatted(last.chainName(), e.getMessage()));
      return Verdict.UNKNOWN;
    }
  }
}
