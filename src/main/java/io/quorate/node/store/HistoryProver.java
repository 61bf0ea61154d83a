package io.quorate.node.store;

import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.HistoryProof;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.StoreView;
import org.jspecify.annotations.Nullable;

/**
 * Computes the proofs of a member's history for backups. It remembers where the last proof has
 * ended, so that the next one reads only the writes since then, unless they are compacted. That
 * memory can only confirm what the client expects; a difference is decided by a scan. Any thread.
 */
public final class HistoryProver {
  private volatile @Nullable HistoryProof last;

  /**
   * The history of {@code view} after revision {@code after}.
   *
   * @param expected the fingerprint that the client has for that revision
   * @param to the last revision; 0 for the newest one
   * @throws io.quorate.base.EtcdException if a revision is compacted, or in the future
   */
  public HistoryProof prove(StoreView view, long after, Fingerprint expected, long to) {
    long end = to == 0 ? view.revision() : to;
    RangeReader.check(view, after);
    RangeReader.check(view, end);
    if (after > end) {
      throw EtcdError.FUTURE_REV.exception();
    }
    Fingerprint start = confirms(view, after, expected) ? expected : Fingerprint.of(view, after);
    HistoryProof proof = HistoryProof.of(view, after, start, end);
    last = proof;
    return proof;
  }

  private boolean confirms(StoreView view, long revision, Fingerprint expected) {
    HistoryProof known = last;
    return known != null
        && view.compacted() <= known.revision()
        && known.revision() <= revision
        && HistoryProof.of(view, known.revision(), known.end(), revision).end().equals(expected);
  }
}
