package io.quorate.chaos.grammar;

import com.google.protobuf.Message;
import io.quorate.proto.etcd.RangeRequest;

/**
 * One call of etcd's API.
 *
 * @param method what is called
 * @param request the message of the protocol, whose type the method names
 */
public record Call(Method method, Message request) {
  /** A linearizable read of all keys. */
  public static final Call READ_ALL =
      new Call(
          Method.RANGE,
          RangeRequest.newBuilder().setKey(Vocabulary.ZERO).setRangeEnd(Vocabulary.ZERO).build());

  /** The methods that read or change keys and leases. */
  public enum Method {
    /** Takes a {@code RangeRequest}. */
    RANGE,
    /** Takes a {@code RangeRequest}; the answer is the {@code RangeResponse} of all chunks. */
    RANGE_STREAM,
    /** Takes a {@code PutRequest}. */
    PUT,
    /** Takes a {@code DeleteRangeRequest}. */
    DELETE_RANGE,
    /** Takes a {@code TxnRequest}. */
    TXN,
    /** Takes a {@code CompactionRequest}. */
    COMPACT,
    /** Takes a {@code LeaseGrantRequest}. */
    LEASE_GRANT,
    /** Takes a {@code LeaseRevokeRequest}. */
    LEASE_REVOKE,
    /** Takes a {@code LeaseKeepAliveRequest}. */
    LEASE_KEEP_ALIVE,
    /** Takes a {@code LeaseTimeToLiveRequest}. */
    LEASE_TIME_TO_LIVE,
    /** Takes a {@code LeaseLeasesRequest}. */
    LEASE_LEASES,
    /**
     * Takes a {@code WatchCreateRequest}; the answer is one {@code WatchResponse} that joins all
     * responses until the watcher has caught up or is cancelled.
     */
    WATCH,
    /** Takes a {@code HashKVRequest}. */
    HASH_KV;

    /** Whether a call may change keys, leases or the history. */
    public boolean mayWrite() {
      return switch (this) {
        case PUT, DELETE_RANGE, TXN, COMPACT, LEASE_GRANT, LEASE_REVOKE -> true;
        default -> false;
      };
    }
  }

  @Override
  public String toString() {
    return method + " { " + MessageText.of(request) + " }";
  }
}
