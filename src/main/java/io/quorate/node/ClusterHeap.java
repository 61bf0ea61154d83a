package io.quorate.node;

import io.quorate.base.Heap;
import io.quorate.core.auth.AuthHeap;
import io.quorate.core.auth.AuthState;
import io.quorate.node.config.MemoryLimits;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapUse;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * The limits of what every member must hold. They follow from the smallest heap, since no member
 * can refuse a committed entry. Any thread.
 */
public final class ClusterHeap {
  private record Users(AuthState state, long bytes) {}

  private final HeapAccount account;
  private final LongUnaryOperator smallest;
  private final Supplier<AuthState> auth;
  private volatile Users users = new Users(AuthState.INITIAL, 0);

  /**
   * @param smallest the smallest heap, given that of a member that has not reported its own
   */
  ClusterHeap(HeapAccount account, LongUnaryOperator smallest, Supplier<AuthState> auth) {
    this.account = account;
    this.smallest = smallest;
    this.auth = auth;
    account.track(HeapUse.USERS, this::usersBytes);
    account.reportLimit(HeapUse.USERS, this::usersBytesMax);
    account.reportLimit(HeapUse.LEASES, this::leasesBytesMax);
  }

  /**
   * The smallest heap. A member of an earlier release reports none. It counts with the default of
   * earlier releases, unless the cluster already holds clearly more than that allows.
   */
  public long smallestBytes() {
    long unreported = MemoryLimits.UNREPORTED_HEAP_BYTES;
    boolean isLarger =
        account.bytes(HeapUse.LEASES) > MemoryLimits.leasesBytes(unreported) * 3 / 2
            || account.bytes(HeapUse.USERS) > MemoryLimits.usersBytes(unreported) * 3 / 2;
    return smallest.applyAsLong(isLarger ? Heap.MAX_BYTES : unreported);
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
