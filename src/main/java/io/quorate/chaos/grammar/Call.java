package io.quorate.chaos.grammar;

import com.google.protobuf.Message;

/**
 * One call of etcd's API.
 *
 * @param method what is called
 * @param request the message of the protocol, whose type the method names
 */
public record Call(Method method, Message request) {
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
    HASH_KV
  }

  @Override
  public String toString() {
    return method + " { " + MessageText.of(request) + " }";
  }
}
