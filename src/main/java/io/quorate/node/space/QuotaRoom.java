package io.quorate.node.space;

import io.quorate.base.EtcdException;
import java.util.Optional;

/** The part of the quota that a write may use. Any thread. */
@FunctionalInterface
public interface QuotaRoom {
  /** Whether the store has room for {@code bytes} more. */
  boolean fits(long bytes);

  /** A write does not fit. Returns its error, or nothing if the NOSPACE alarm is due. */
  default Optional<EtcdException> refuse() {
    return Optional.empty();
  }
}
