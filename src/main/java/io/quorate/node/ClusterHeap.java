package io.quorate.node;

import io.quorate.core.auth.AuthHeap;
import io.quorate.core.auth.AuthState;
import io.quorate.node.config.MemoryLimits;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapUse;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The limits of what every member must hold. They follow from the smallest heap, since no member
 * can refuse a committed entry. Any thread.
 */
public final class ClusterHeap {
  private record Users(AuthState state, long bytes) {}

  private final LongSupplier smallest;
  private final Supplier<AuthState> auth;
  private volatile Users users = new Users(AuthState.INITIAL, 0);

  /**
   * @param smallest the smallest heap of all members
   */
  ClusterHeap(HeapAccount account, LongSupplier smallest, Supplier<AuthState> auth) {
    this.smallest = smallest;
    this.auth = auth;
    account.track(HeapUse.USERS, this::usersBytes);
    account.reportLimit(HeapUse.USERS, this::usersBytesMax);
    account.reportLimit(HeapUse.LEASES, this::leasesBytesMax);
  }

  /** The smallest heap. */
  public long smallestBytes() {
    return smallest.getAsLong();
  }

  /** The limit of all leases. */
  public long leasesBytesMax() {
    return MemoryLimits.leasesBytes(smallestBytes());
  }

  /** The limit of all users and roles. */
  public long usersBytesMax() {
    return MemoryLimits.usersBytes(smallestBytes());
  }

  /** What users and roles take now. */
  public long usersBytes() {
    AuthState state = auth.get();
    Users known = users;
    @SuppressWarnings("ReferenceEquality") // A comparison would take as long as the sum.
    boolean isCurrent = known.state() == state;
    if (!isCurrent) {
      known = new Users(state, AuthHeap.of(state));
      users = known;
    }
    return known.bytes();
  }
}
