package io.quorate.tools.backup;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.Bytes;
import io.quorate.client.Maintenance;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A cluster in virtual time with one key, whose values never repeat. A write is thus a whole state,
 * and a snapshot is the record of the last write.
 */
final class OneKeyCluster implements Backup.History, Backup.Bases {
  long id = 1;
  long compacted;
  Ancestry ancestry = Ancestry.NONE;
  boolean awaitsMember;
  Instant time = Instant.parse("2027-01-01T02:00:00Z");
  Runnable duringSnapshot = () -> {};
  Runnable afterProof = () -> {};
  long interruptions;

  private final List<MvccKeyValue> history = new ArrayList<>();
  private long values;

  MvccKeyValue write() {
    long revision = revision() + 1;
    history.add(
        new MvccKeyValue(Bytes.utf8("k"), 1, revision, revision, Bytes.ofLong(values++), 0));
    return at(revision);
  }

  /** Compacts the revision of every backup so far. */
  void compact() {
    compacted = write().modRevision();
  }

  /** Loses the writes after {@code revision}, as with an older disk. */
  void returnTo(long revision) {
    history.subList((int) revision, history.size()).clear();
    compacted = Math.min(compacted, revision);
  }

  boolean has(MvccKeyValue write) {
    return write.modRevision() <= revision() && at(write.modRevision()).equals(write);
  }

  private MvccKeyValue at(long revision) {
    return history.get((int) revision - 1);
  }

  @Override
  public long clusterId() {
    return id;
  }

  /** Begins the timeline {@code timeline} at {@code revision}, without a bump. */
  void fork(long timeline, long cluster, long revision) {
    Ancestry.Cause cause = cluster == id ? Ancestry.Cause.FORCED_CLUSTER : Ancestry.Cause.RESTORE;
    ancestry =
        ancestry.with(
            new Fork(timeline, cluster, ancestry.timeline(id), revision, revision, time, cause));
    id = cluster;
    returnTo(revision);
  }

  @Override
  public Ancestry ancestry() {
    return ancestry.of(id);
  }

  @Override
  public boolean awaitsMember() {
    return awaitsMember;
  }

  @Override
  public Optional<Instant> time() {
    return Optional.of(time);
  }

  @Override
  public long revision() {
    return history.size();
  }

  @Override
  public Optional<Maintenance.Proof> continuation(long after, Fingerprint expected, long to)
      throws BackupException {
    if (after < compacted) {
      throw new BackupException.Discontinued("revision " + after + " is compacted");
    }
    if (Math.max(after, to) > revision() || !Fingerprint.of(at(after)).equals(expected)) {
      return Optional.empty();
    }
    long end = to == 0 ? revision() : to;
    var fingerprints =
        new Maintenance.Proof.Fingerprints(
            expected.encode(), Fingerprint.of(at(end)).encode(), changes(after, end).encode());
    long compactedAtStart = compacted;
    afterProof.run();
    return Optional.of(
        new Maintenance.Proof(
            end,
            end,
            compactedAtStart,
            fingerprints,
            1,
            AuthCodec.encode(AuthState.INITIAL),
            TimeMark.encode(List.of()),
            0));
  }

  private Fingerprint changes(long after, long to) {
    return history.subList((int) after, (int) to).stream()
        .map(Fingerprint::of)
        .reduce(Fingerprint.EMPTY, Fingerprint::then);
  }

  @Override
  public boolean hasUsers(AuthState auth) {
    return true;
  }

  /** Like the spool, this has the changes that are compacted later. */
  @Override
  public Backup.Changes follow(long from) {
    return new Backup.Changes() {
      @Override
      public List<Backup.Step> steps(long after, long to) {
        Fingerprint growth = Fingerprint.of(at(to)).minus(Fingerprint.of(at(after)));
        return List.of(new Backup.Step(to, growth, List.of()));
      }

      @Override
      public Fingerprint write(long after, long to, OutputStream out) throws IOException {
        return writeChanges(after, to, out);
      }

      @Override
      public long interruptions() {
        return interruptions;
      }

      @Override
      public void close() {
        // Holds nothing open.
      }
    };
  }

  private Fingerprint writeChanges(long after, long to, OutputStream out) throws IOException {
    for (long revision = after + 1; revision <= to; revision++) {
      PartReader.write(new HistoryRecord.Write(at(revision)).encode(), out);
    }
    return changes(after, to);
  }

  @Override
  public Backup.Stored save(Backup.BaseWriter writer, Clock clock, Consumer<String> notes)
      throws IOException {
    long revision = revision();
    Instant begun = clock.instant();
    PartHead head =
        new PartHead(
            Fingerprint.of(at(revision)),
            Fingerprint.of(at(revision)),
            compacted,
            AuthState.INITIAL,
            List.of(),
            0);
    Runnable once = duringSnapshot;
    duringSnapshot = () -> {};
    once.run();
    return writer.write(revision, begun, head, out -> writeChanges(revision - 1, revision, out));
  }
}
