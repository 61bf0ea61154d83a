package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import java.util.Optional;
import java.util.stream.Stream;

/** The revisions of a cluster, a backup or a snapshot. All methods block. */
public interface Timeline {
  /** The keys at {@code revision}, which is positive. */
  KeyState at(long revision);

  /** The changes of {@code key}, newest first. A deletion has the version 0. */
  Stream<KeyValue> changes(Bytes key);

  /** The last revision that deleted one of {@code keys} without a lease. */
  Optional<Long> lastDeletion(Interval keys);
}
