package io.quorate.backup;

import io.quorate.auth.AuthCodec;
import io.quorate.auth.AuthState;
import io.quorate.base.Bytes;
import io.quorate.mvcc.Fingerprint;
import io.quorate.mvcc.HistoryProof;
import io.quorate.mvcc.MvccKeyValue;
import io.quorate.node.store.RestoredHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
  private Optional<AuthState> auth;
  private BackupPart authPart;

  /**
   * @param history the store of the base
   * @param base the head of the base
   */
  ChainReplay(
      BackupFiles files, RestorePoint point, RestoredHistory history, Optional<PartHead> base) {
    this.files = files;
    this.point = point;
    this.history = history;
    this.keys = base.map(PartHead::end);
    this.auth = base.map(PartHead::auth);
    this.authPart = point.chain().base();
  }

  /** Applies {@code changes} up to the revision of the point; returns whose users the store has. */
  BackupPart run(List<BackupPart> changes) throws IOException {
    for (BackupPart part : changes) {
      try (PartReader reader = files.read(part)) {
        apply(part, reader);
      }
    }
    if (history.revision() != point.revision()) {
      throw new BackupException(
          "the backup ends at revision " + history.revision() + ", not at " + point.revision());
    }
    auth.ifPresent(history::set);
    history.checkpoint();
    if (keys.isPresent() && !keys.get().equals(Fingerprint.of(history.view(), point.revision()))) {
      throw differs(point.chain().base());
    }
    return authPart;
  }

  /** The fingerprint and the users after {@link #run}; empty in format 1. */
  Bytes state() {
    return keys.map(Fingerprint::encode)
        .orElse(Bytes.EMPTY)
        .concat(auth.map(AuthCodec::encode).orElse(Bytes.EMPTY));
  }

  private void apply(BackupPart part, PartReader reader) throws IOException {
    Optional<PartHead> head = reader.head();
    if (history.revision() != part.after() || !head.map(PartHead::start).equals(keys)) {
      throw new BackupException(part.name() + " belongs to another history than the part before");
    }
    write(reader);
    keys =
        keys.map(
            start ->
                HistoryProof.of(history.view(), part.after(), start, history.revision()).end());
    if (part.revision() <= point.revision() && !head.map(PartHead::end).equals(keys)) {
      throw differs(part);
    }
    if (head.isPresent() && hasUsersOfPoint(part, head.get())) {
      auth = Optional.of(head.get().auth());
      authPart = part;
    }
  }

  /**
   * The users are those of the last backup before the point. But if authentication was enabled by
   * the next one, the keys of the point may have been written under it, and must not be left open.
   */
  private boolean hasUsersOfPoint(BackupPart part, PartHead head) {
    return part.revision() <= point.before().revision()
        || (head.auth().isEnabled() && auth.filter(AuthState::isEnabled).isEmpty());
  }

  private static BackupException differs(BackupPart part) {
    return new BackupException("the restored keys differ from the fingerprint in " + part.name());
  }

  private void write(PartReader changes) throws IOException {
    List<MvccKeyValue> pairs = new ArrayList<>();
    for (var next = changes.next(); next.isPresent(); next = changes.next()) {
      if (next.get() instanceof HistoryRecord.Lease lease) {
        history.grant(lease.id(), lease.ttl());
      } else if (next.get() instanceof HistoryRecord.Write write) {
        MvccKeyValue pair = write.pair();
        if (pair.modRevision() > point.revision()) {
          break;
        }
        if (!pairs.isEmpty() && pairs.get(0).modRevision() != pair.modRevision()) {
          history.write(pairs);
          pairs = new ArrayList<>();
        }
        pairs.add(pair);
      }
    }
    if (!pairs.isEmpty()) {
      history.write(pairs);
    }
  }
}
