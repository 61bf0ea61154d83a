package io.quorate.tools.backup;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.HistoryProof;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.node.store.RestoredHistory;
import io.quorate.tools.backup.HistoryRecord.Lease;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Applies the changes of a chain to the store of its base. It compares the keys with the
 * fingerprints at both ends of each part, and with a scan at the end. A chain in format 1 has no
 * fingerprints, and only the users of its base. For one thread.
 */
final class ChainReplay {
  private final BackupFiles files;
  private final RestorePoint point;
  private final RestoredHistory history;
  // Both are empty in format 1.
  private Optional<Fingerprint> keys;
  private final Optional<AuthState> auth;
  private long compacted = KvStore.NEVER_COMPACTED;
  private long writtenBytes;
  private Bytes chosenTtl = Bytes.EMPTY;

  /**
   * @param history the store of the base
   * @param base the head of the base
   * @param auth the users and roles of the point
   */
  ChainReplay(
      BackupFiles files,
      RestorePoint point,
      RestoredHistory history,
      Optional<PartHead> base,
      Optional<AuthState> auth) {
    this.files = files;
    this.point = point;
    this.history = history;
    this.keys = base.map(PartHead::end);
    this.auth = auth;
  }

  /**
   * Applies {@code changes} up to the revision of the point.
   *
   * @param unknownTtl the seconds for a lease whose time to live the backups lack
   * @param progress gets the bytes of the keys and values so far, after each part
   */
  void run(
      List<BackupPart> changes, boolean compacts, OptionalLong unknownTtl, LongConsumer progress)
      throws IOException {
    if (point.revision() < history.revision()) {
      rewind();
    }
    for (BackupPart part : changes) {
      try (PartReader reader = files.read(part)) {
        apply(part, reader);
      }
      progress.accept(writtenBytes);
    }
    if (history.revision() != point.revision()) {
      throw new BackupException(
          "the backup ends at revision " + history.revision() + ", not at " + point.revision());
    }
    List<Long> unknown = history.leasesWithoutTtl();
    if (!unknown.isEmpty()) {
      long ttl = unknownTtl.orElseThrow(() -> lackOfTtls(unknown.size()));
      unknown.forEach(id -> history.setLease(id, ttl));
      chosenTtl = Bytes.ofLong(ttl);
    }
    if (auth.isPresent()) {
      history.set(auth.get());
      history.restartLeases();
      // With all revisions since the base, the store could exceed a quota that the cluster kept.
      history.compact(compacts ? compacted : KvStore.NEVER_COMPACTED);
    }
    history.checkpoint();
    if (keys.isPresent() && !keys.get().equals(Fingerprint.of(history.view(), point.revision()))) {
      throw differs(point.chain().base());
    }
  }

  /** The fingerprint, the compaction, the users and a chosen TTL after {@link #run}, if any. */
  Bytes state() {
    return keys.map(Fingerprint::encode)
        .map(fingerprint -> fingerprint.concat(Bytes.ofLong(compacted)))
        .orElse(Bytes.EMPTY)
        .concat(auth.map(AuthCodec::encode).orElse(Bytes.EMPTY))
        .concat(chosenTtl);
  }

  private void apply(BackupPart part, PartReader reader) throws IOException {
    Optional<PartHead> head = reader.head();
    if (history.revision() != part.after() || !head.map(PartHead::start).equals(keys)) {
      throw new BackupException(
          part.name() + " belongs to a different history than the previous part");
    }
    write(reader);
    keys =
        keys.map(start ->
            HistoryProof.of(history.view(), part.after(), start, history.revision()).end());
    if (part.revision() <= point.revision() && !head.map(PartHead::end).equals(keys)) {
      throw differs(part);
    }
    compacted = Math.max(compacted, head.map(PartHead::compacted).orElse(compacted));
  }

  /** Goes back to a point in the history of the base. */
  private void rewind() throws IOException {
    Fingerprint growth =
        HistoryProof.of(history.view(), point.revision(), Fingerprint.EMPTY, history.revision())
            .end();
    keys = keys.map(end -> end.minus(growth));
    history.rewind(point.revision());
  }

  private static BackupException differs(BackupPart part) {
    return new BackupException("the restored keys differ from the fingerprint in " + part.name());
  }

  /** A known lease may have ended, and its id been granted again with another time to live. */
  private void grant(long id, long ttl) {
    boolean isKnown = ttl != (keys.isPresent() ? Lease.UNKNOWN : Lease.UNKNOWN_IN_FORMAT_1);
    if ((isKnown && keys.isPresent()) || !history.hasLease(id)) {
      history.setLease(id, isKnown ? ttl : Lease.UNKNOWN);
    }
  }

  private void write(PartReader changes) throws IOException {
    Deque<TimeMark> times = new ArrayDeque<>(changes.head().map(PartHead::times).orElse(List.of()));
    long first = history.revision() + 1;
    List<MvccKeyValue> pairs = new ArrayList<>();
    // The record of a lease may come several revisions before its first write.
    Map<Long, Long> announced = new TreeMap<>();
    for (var next = changes.next(); next.isPresent(); next = changes.next()) {
      if (next.get() instanceof Lease lease) {
        announced.put(lease.id(), lease.ttl());
      } else if (next.get() instanceof HistoryRecord.Write write) {
        MvccKeyValue pair = write.pair();
        if (pair.modRevision() > point.revision()) {
          break;
        }
        if (!pairs.isEmpty() && pairs.get(0).modRevision() != pair.modRevision()) {
          history.write(pairs);
          pairs = new ArrayList<>();
        }
        if (!times.isEmpty() && times.element().revision() == pair.modRevision()) {
          history.setTime(times.remove().unixSeconds());
        } else if (pairs.isEmpty() && pair.modRevision() == first) {
          history.setTime(RevisionTimes.UNKNOWN);
        }
        Long ttl = announced.remove(pair.lease());
        if (ttl != null) {
          grant(pair.lease(), ttl);
        }
        pairs.add(pair);
        writtenBytes += pair.key().size() + pair.value().size();
      }
    }
    if (!pairs.isEmpty()) {
      history.write(pairs);
    }
  }

  private static BackupException lackOfTtls(int leases) {
    return new BackupException(
        "the backups lack the TTL of %d of the restored leases; pass --lease-ttl SECONDS"
            .formatted(leases));
  }
}
