package io.quorate.server.api.common;

import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthHeap;
import io.quorate.core.mvcc.KvOp;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapUse;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The limits of the replicated state that every member keeps in its heap: leases, users and roles,
 * alarms, the URLs of members, and one key at a time. An entry that exhausted the heap would end
 * all members, and again at each start. A committed entry cannot be refused, so requests are
 * checked before they are proposed, against the smallest heap of the cluster.
 */
public final class HeapGuard {
  /** The most alarms; a client may raise them for any member id. */
  public static final int ALARMS_MAX = 1_000;

  /** The most characters in all peer URLs of one member. */
  public static final int PEER_URLS_CHARS_MAX = 16 << 10;

  private static final String REMEDY = ", or raise QUORATE_HEAP on the smallest member";

  private HeapGuard() {}

  /** The quota for the number of leases that fit into {@code bytesMax}. */
  public static StateQuota leases(
      HeapAccount account,
      LongSupplier bytesMax,
      LongSupplier count,
      Supplier<CompletionStage<?>> catchUp) {
    return new StateQuota(
        () -> bytesMax.getAsLong() / MemoryLimits.LEASE_BYTES,
        max -> "too many leases: the heap holds " + max + "; revoke some" + REMEDY,
        count,
        catchUp,
        () -> account.countRefusal(HeapUse.LEASES));
  }

  /** The quota for users and roles, in the bytes of {@link AuthHeap}. */
  public static StateQuota users(
      HeapAccount account,
      LongSupplier bytesMax,
      LongSupplier bytes,
      Supplier<CompletionStage<?>> catchUp) {
    return new StateQuota(
        bytesMax,
        max ->
            "too many users and roles: they are limited to "
                + max
                + " bytes of the heap; delete some"
                + REMEDY,
        bytes,
        catchUp,
        () -> account.countRefusal(HeapUse.USERS));
  }

  /** The quota for the number of raised alarms. */
  public static StateQuota alarms(MemberState state, RaftRequests requests) {
    return new StateQuota(
        () -> ALARMS_MAX,
        max -> "too many alarms: at most " + max + " are raised; disarm some",
        () -> state.summary().alarms().size(),
        requests::readIndex,
        () -> {});
  }

  /** Refuses a write of {@code bytes} that a member with {@code heapBytes} could not apply. */
  public static void checkWrite(KvOp op, int bytes, long heapBytes) {
    checkKeys(op, MemoryLimits.keyBytes(heapBytes));
    long bytesMax = MemoryLimits.writeBytes(heapBytes);
    if (bytes > bytesMax) {
      throw StateQuota.exceeded(
          "request is too large: at most " + bytesMax + " bytes; split it" + REMEDY);
    }
  }

  /** Refuses {@code op} if it may put a key of more than {@code bytesMax}. */
  static void checkKeys(KvOp op, long bytesMax) {
    if (op instanceof KvOp.Put put && put.key().size() > bytesMax) {
      throw StateQuota.exceeded(
          "key is too long: at most " + bytesMax + " bytes; shorten it" + REMEDY);
    }
    if (op instanceof KvOp.Txn txn) {
      txn.success().forEach(each -> checkKeys(each, bytesMax));
      txn.failure().forEach(each -> checkKeys(each, bytesMax));
    }
  }

  /** Refuses the peer URLs of a member if they are too long. */
  public static void checkPeerUrls(List<String> urls) {
    if (urls.stream().mapToLong(String::length).sum() > PEER_URLS_CHARS_MAX) {
      throw EtcdError.MEMBER_BAD_URLS.exception();
    }
  }
}
