package io.quorate.core.mvcc;

import io.quorate.base.Bytes;

/** Which keys are attached to which lease; writes keep it up to date. */
public interface LeaseIndex {
  /** Whether {@code lease} exists. */
  boolean exists(long lease);

  /** Attaches {@code key} to {@code lease}. */
  void attach(long lease, Bytes key);

  /** Detaches {@code key} from {@code lease}. */
  void detach(long lease, Bytes key);
}
