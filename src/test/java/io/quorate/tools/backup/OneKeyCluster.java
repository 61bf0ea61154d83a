package io.quorate.tools.backup;

import io.quorate.base.Bytes;
import io.quorate.client.Maintenance;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.io.IOException;
import java.io.OutputStream;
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
  Instant time = Instant.parse("2027-01-01T02:00:00Z");
  Runnable duringSnapshot = () -> {};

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
    return Optional.of(
        new Maintenance.Proof(
            end,
            end,
            compacted,
            fingerprints,
            1,
            AuthCodec.encode(AuthState.INITIAL),
            TimeMark.encode(List.of())));
  }

  private Fingerprint changes(long after, long to) {
    return history.subList((int) after, (int) to).stream()
        .map(Fingerprint::of)
        .reduce(Fingerprint.EMPTY, Fingerprint::then);
  }

  @Override
  public Fingerprint writeChanges(long after, long to, OutputStream out) throws IOException {
    for (long revision = after + 1; revision <= to; revision++) {
      PartReader.write(new HistoryRecord.Write(at(revision)).encode(), out);
    }
    return changes(after, to);
  }

  @Override
  public Backup.Base save(Backup.BaseWriter writer, Consumer<String> notes) throws IOException {
    long revision = revision();
    Fingerprint keys = Fingerprint.of(at(revision));
    Runnable once = duringSnapshot;
    duringSnapshot = () -> {};
    once.run();
    return writer.write(
        revision,
        new PartHead(keys, keys, compacted, AuthState.INITIAL, List.of()),
        out -> writeChanges(revision - 1, revision, out));
  }
}
