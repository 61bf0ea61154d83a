package io.quorate.platform.heap;

import java.util.concurrent.atomic.AtomicLongArray;

/** A number for each {@link HeapUse}, and their sum for each kind. Thread-safe. */
@SuppressWarnings("EnumOrdinal") // Every call updates them.
final class Balances {
  private static final int USES = HeapUse.values().length;
  private static final int KINDS = HeapUse.Kind.values().length;

  private final AtomicLongArray values = new AtomicLongArray(USES + KINDS);

  void add(HeapUse use, long amount) {
    values.addAndGet(use.ordinal(), amount);
    values.addAndGet(USES + use.kind.ordinal(), amount);
  }

  /** Sets the number of {@code use} to zero, and returns what it was. */
  long clear(HeapUse use) {
    long amount = values.getAndSet(use.ordinal(), 0);
    values.addAndGet(USES + use.kind.ordinal(), -amount);
    return amount;
  }

  long of(HeapUse use) {
    return values.get(use.ordinal());
  }

  long of(HeapUse.Kind kind) {
    return values.get(USES + kind.ordinal());
  }
}
