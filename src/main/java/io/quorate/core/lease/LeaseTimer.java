package io.quorate.core.lease;

/** A timer of a lease in a {@link TimerHeap}. */
final class LeaseTimer {
  /** The index of a timer that is in no heap. */
  static final int NOT_IN_HEAP = -1;

  final TimedLease lease;
  long atNanos;
  int index = NOT_IN_HEAP;

  LeaseTimer(TimedLease lease) {
    this.lease = lease;
  }

  /**
   * Whether this timer is due before {@code other}. The lease id breaks ties, so that runs are
   * reproducible.
   */
  boolean before(LeaseTimer other) {
    return atNanos != other.atNanos ? atNanos < other.atNanos : lease.id < other.lease.id;
  }
}
