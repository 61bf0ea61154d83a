package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import java.util.stream.Stream;

/** The revisions of a cluster, a backup or a snapshot. All methods block. */
public interface Timeline {
  /**
   * A write of a key. A deletion has the version 0.
   *
   * @param unixSeconds 0 if it is unknown
   */
  record Change(KeyValue kv, long unixSeconds) {}

  /** The keys at {@code revision}, which is positive. */
  KeyState at(long revision);

  /** The changes of {@code key} up to {@code revision}, newest first. */
  Stream<Change> changes(Bytes key, long revision);

  /** The revisions that deleted some of {@code keys} without a lease, newest first. */
  Stream<Long> deletionRevisions(Interval keys);
}
