package io.quorate.server.api.common;

import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthHeap;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.KvOp;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The limits of the replicated state that every member keeps in its heap: leases, users and roles,
 * alarms, the URLs of members, and one key at a time. An entry that exhausted the heap would end
 * all members, and again at each start. A committed entry cannot be refused, so requests are
 * checked before they are proposed, against the heap of the member that gets them.
 */
public final class HeapGuard {
  /** The most alarms; a client may raise them for any member id. */
  public static final int ALARMS_MAX = 1_000;

  /** The most characters in all peer URLs of one member. */
  public static final int PEER_URLS_CHARS_MAX = 16 << 10;

  /** The heap that a lease takes, in bytes, rounded up. */
  public static final int LEASE_BYTES = 288;

  private HeapGuard() {}

  /** The quota for the number of leases that fit into {@code bytes}. */
  public static StateQuota leases(
      long bytes, LongSupplier count, Supplier<CompletionStage<?>> catchUp) {
    long max = bytes / LEASE_BYTES;
    return new StateQuota(
        max,
        "too many leases: the heap holds " + max + "; revoke some, or raise QUORATE_HEAP",
        count,
        catchUp);
  }

  /** The quota for users and roles, in the bytes of {@link AuthHeap}. */
  public static StateQuota users(
      long max, Supplier<AuthState> state, Supplier<CompletionStage<?>> catchUp) {
    return new StateQuota(
        max,
        "too many users and roles: they are limited to "
            + max
            + " bytes of the heap; delete some, or raise QUORATE_HEAP",
        () -> AuthHeap.of(state.get()),
        catchUp);
  }

  /** The quota for the number of raised alarms. */
  public static StateQuota alarms(MemberState state, RaftRequests requests) {
    return new StateQuota(
        ALARMS_MAX,
        "too many alarms: at most " + ALARMS_MAX + " are raised; disarm some",
        () -> state.summary().alarms().size(),
        requests::readIndex);
  }

  /** Refuses {@code op} if it may put a key of more than {@code bytesMax}. */
  public static void checkKeys(KvOp op, long bytesMax) {
    if (op instanceof KvOp.Put put && put.key().size() > bytesMax) {
      throw StateQuota.exceeded(
          "key is too long: at most " + bytesMax + " bytes; shorten it, or raise QUORATE_HEAP");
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
