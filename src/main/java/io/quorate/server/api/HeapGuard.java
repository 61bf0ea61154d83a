package io.quorate.server.api;

import io.quorate.apply.Alarm;
import io.quorate.auth.AuthChange;
import io.quorate.auth.AuthHeap;
import io.quorate.auth.AuthState;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.mvcc.KvOp;
import io.quorate.node.config.MemoryLimits;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The limits of the replicated state that every member keeps in its heap: leases, users and roles,
 * alarms, the URLs of members, and one key at a time. An entry that exhausted the heap would end
 * all members, and again at each start. A committed entry cannot be refused, so requests are
 * checked before they are proposed, against the heap of the member that gets them. Thread-safe.
 */
final class HeapGuard {
  /** The most alarms; a client may raise them for any member id. */
  static final int ALARMS_MAX = 1_000;

  /** The most characters in all peer URLs of one member. */
  static final int PEER_URLS_CHARS_MAX = 16 << 10;

  /** The heap that a lease takes, in bytes, rounded up. */
  private static final int LEASE_BYTES = 288;

  private final long leasesBytes;
  private final long usersBytes;
  private final AtomicLong proposedAuthBytes = new AtomicLong();

  HeapGuard(long leasesBytes, long usersBytes) {
    this.leasesBytes = leasesBytes;
    this.usersBytes = usersBytes;
  }

  /** The limits for the heap of this JVM. */
  static HeapGuard ofHeap() {
    return new HeapGuard(MemoryLimits.LEASES_BYTES, MemoryLimits.USERS_BYTES);
  }

  /** Refuses a further lease if there are too many {@code leases}. */
  void checkLease(int leases) {
    long max = leasesBytes / LEASE_BYTES;
    if (leases >= max) {
      throw refusal(
          "too many leases: the heap holds " + max + "; revoke some, or raise QUORATE_HEAP");
    }
  }

  /** Refuses to raise {@code alarm} if too many others are {@code raised}. */
  static void checkAlarm(Alarm alarm, List<Alarm> raised) {
    if (raised.size() >= ALARMS_MAX && !raised.contains(alarm)) {
      throw refusal("too many alarms: at most " + ALARMS_MAX + " are raised; disarm some");
    }
  }

  /** Refuses {@code op} if it may put a key of more than {@code bytesMax}. */
  static void checkKeys(KvOp op, long bytesMax) {
    if (op instanceof KvOp.Put put && put.key().size() > bytesMax) {
      throw refusal(
          "key is too long: at most " + bytesMax + " bytes; shorten it, or raise QUORATE_HEAP");
    }
    if (op instanceof KvOp.Txn txn) {
      txn.success().forEach(each -> checkKeys(each, bytesMax));
      txn.failure().forEach(each -> checkKeys(each, bytesMax));
    }
  }

  /** Refuses the peer URLs of a member if they are too long. */
  static void checkPeerUrls(List<String> urls) {
    if (urls.stream().mapToLong(String::length).sum() > PEER_URLS_CHARS_MAX) {
      throw EtcdError.MEMBER_BAD_URLS.exception();
    }
  }

  /**
   * Calls {@code propose}, unless {@code change} and those under way make {@code state} too large.
   */
  <T> CompletionStage<T> withRoomFor(
      AuthChange change, Supplier<AuthState> state, Supplier<CompletionStage<T>> propose) {
    long added = AuthHeap.addedBy(change);
    // In this order: a change leaves the proposed ones only after it has entered the state.
    long proposed = proposedAuthBytes.addAndGet(added);
    if (added > 0 && proposed + AuthHeap.of(state.get()) > usersBytes) {
      proposedAuthBytes.addAndGet(-added);
      throw refusal(
          "too many users and roles: they may take "
              + usersBytes
              + " bytes of the heap; delete some, or raise QUORATE_HEAP");
    }
    return propose.get().whenComplete((done, failure) -> proposedAuthBytes.addAndGet(-added));
  }

  private static EtcdException refusal(String text) {
    return new EtcdException(EtcdError.Code.RESOURCE_EXHAUSTED, "etcdserver: " + text);
  }
}
