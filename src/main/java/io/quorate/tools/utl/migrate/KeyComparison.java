package io.quorate.tools.utl.migrate;

import static io.quorate.tools.utl.migrate.ClusterCopy.failed;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Maintenance.Hash;
import io.quorate.client.Range;
import io.quorate.client.blocking.Cursor;
import io.quorate.platform.log.ProgressBar;
import io.quorate.tools.cli.CommandException;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.LongSupplier;

/** One comparison of all keys of the source and the copy. One thread; blocks. */
final class KeyComparison {
  /** How often a hash is asked for if members lag. */
  private static final int HASH_ATTEMPTS_MAX = 100;

  /** How often in a row a compaction may end the comparison of pairs before its first pair. */
  private static final int FRUITLESS_ATTEMPTS_MAX = 10;

  /**
   * Both clusters have the same keys at a revision.
   *
   * @param evidence how that is known, for the user
   */
  record Match(long revision, String evidence) {
    /** The match after the same changes up to revision {@code later}. */
    Match at(long later) {
      return later == revision
          ? this
          : new Match(later, evidence + " at revision " + revision + " and the same changes since");
    }

    @Override
    public String toString() {
      return "revision " + revision + ", " + evidence;
    }
  }

  private final MigrationSide from;
  private final MigrationSide to;
  private final ProgressBar progress;

  /** The first key that is not compared yet. */
  private Bytes next = Bytes.wrap(new byte[1]);

  private long comparedBytes;

  KeyComparison(MigrationSide from, MigrationSide to, ProgressBar progress) {
    this.from = from;
    this.to = to;
    this.progress = progress;
  }

  /**
   * Compares the keys at {@code revision}: by their hashes, or else pair by pair. Equal pairs stay
   * equal under the same changes, so after a compaction the rest is compared at a later revision.
   *
   * @param catchUp copies the changes up to a recent revision, and returns that
   * @throws CommandException if they differ
   */
  Match run(long revision, LongSupplier catchUp) throws InterruptedException {
    Optional<Hash> hash = commonHash(revision);
    if (hash.isPresent()) {
      return new Match(revision, "hash %08x".formatted(hash.get().hash()));
    }
    long at = revision;
    for (int fruitless = 0; fruitless < FRUITLESS_ATTEMPTS_MAX; at = catchUp.getAsLong()) {
      long before = comparedBytes;
      try {
        comparePairs(at);
        return new Match(at, "compared without history");
      } catch (ClientException.Compacted e) {
        fruitless = comparedBytes > before ? 0 : fruitless + 1;
      }
    }
    throw failed("the keys cannot be compared: the source compacts each revision at once");
  }

  /**
   * The hash of both clusters; empty if the hashes prove nothing. What the source has compacted is
   * compacted in the copy first, since they depend on it. For its compact revision, etcd refuses a
   * hash or returns the one from before the compaction. And after a restore with {@code
   * --bump-revision}, which compacts, it hashes a row that no request shows.
   */
  private Optional<Hash> commonHash(long revision) throws InterruptedException {
    Hash source;
    Hash copy;
    try {
      source = hash(from, revision);
      long compacted = source.compactRevision();
      if (compacted > 0 && !ClusterCopy.isCompacted(to.client(), Math.max(1, compacted - 1))) {
        to.callPatiently(client -> client.compact(compacted, true));
      }
      copy = hash(to, revision);
    } catch (ClientException.Compacted e) {
      return Optional.empty();
    }
    if (copy.compactRevision() != source.compactRevision()) {
      return Optional.empty();
    }
    if (copy.hash() != source.hash() && source.compactRevision() <= 0) {
      throw failed(
          "the clusters differ at revision %d: their hashes are %08x and %08x"
              .formatted(revision, source.hash(), copy.hash()));
    }
    return copy.hash() == source.hash() ? Optional.of(source) : Optional.empty();
  }

  private static Hash hash(MigrationSide side, long revision) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return side.callPatiently(client -> client.maintenance().hashKv(revision));
      } catch (ClientException.Refused e) {
        if (attempt == HASH_ATTEMPTS_MAX || !e.error().equals(Optional.of(EtcdError.FUTURE_REV))) {
          throw e;
        }
      }
    }
  }

  private void comparePairs(long revision) {
    Range rest = Range.of(Interval.from(next)).at(revision);
    try (Cursor<KeyValue> source = Cursor.of(from.client().stream(rest));
        Cursor<KeyValue> copy = Cursor.of(to.client().stream(rest))) {
      Iterator<KeyValue> copies = copy.iterator();
      for (KeyValue pair : source) {
        if (!copies.hasNext() || !copies.next().equals(pair)) {
          throw differ(revision);
        }
        next = pair.key().concat(Bytes.wrap(new byte[1]));
        comparedBytes += pair.key().size() + pair.value().size();
        progress.show(comparedBytes, 0);
      }
      if (copies.hasNext()) {
        throw differ(revision);
      }
    }
  }

  private static CommandException differ(long revision) {
    return failed(
        "the clusters differ at revision " + revision + ": they have different keys or values");
  }
}
