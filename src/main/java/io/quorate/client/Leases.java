package io.quorate.client;

import io.quorate.base.Bytes;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseStatus;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Operations on leases by ID, including those of other programs. {@link Client#lease} keeps a lease
 * alive.
 */
public final class Leases {
  private final Transport channel;
  private final LeaseRenewer renewer;
  private final Namespace namespace;

  /**
   * The state of a lease on the server.
   *
   * @param id the lease id
   * @param remaining the time until it expires; negative if it does not exist
   * @param granted the time to live after each keep-alive
   * @param keys the attached keys, if they were requested; in a namespace, only its own
   */
  public record Info(long id, Duration remaining, Duration granted, List<Bytes> keys) {
    /** Whether the lease exists. */
    public boolean exists() {
      return !remaining.isNegative();
    }
  }

  Leases(Transport channel, LeaseRenewer renewer, Namespace namespace) {
    this.channel = channel;
    this.renewer = renewer;
    this.namespace = namespace;
  }

  /** Rounds up to whole seconds, the unit of the API. */
  static long seconds(Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("the TTL of a lease must be positive, not " + ttl);
    }
    return ttl.plusNanos(999_999_999).toSeconds();
  }

  /** Grants a lease without keep-alives: it expires {@code ttl} from now, rounded up to seconds. */
  public CompletionStage<Long> grant(Duration ttl) {
    return channel.call(
        RpcMethods.LEASE_GRANT.with(Idempotency.IDEMPOTENT),
        LeaseGrantRequest.newBuilder().setTTL(seconds(ttl)).build(),
        response -> response.getID());
  }

  /**
   * Grants a lease with a given id, without keep-alives.
   *
   * @param id greater than 0; the call is refused if that lease already exists
   */
  public CompletionStage<Long> grant(long id, Duration ttl) {
    return channel.call(
        RpcMethods.LEASE_GRANT,
        LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds(ttl)).build(),
        response -> response.getID());
  }

  /**
   * Keeps a lease alive that another program has granted. If this client keeps it alive already,
   * the result is another handle of the same {@link Lease}. A cancellation can come too late, as
   * with {@link Client#lease}.
   *
   * @return fails with {@link ClientException.Refused} if it does not exist
   */
  public CompletionStage<Lease> keep(long id) {
    return renewer.keep(id);
  }

  /** Reads the state of a lease, with its keys if {@code withKeys}. */
  public CompletionStage<Info> timeToLive(long id, boolean withKeys) {
    return channel.call(
        RpcMethods.LEASE_TIME_TO_LIVE,
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(withKeys).build(),
        response ->
            new Info(
                response.getID(),
                Duration.ofSeconds(response.getTTL()),
                Duration.ofSeconds(response.getGrantedTTL()),
                namespace.select(
                    response.getKeysList().stream().map(EtcdResponses::bytes).toList())));
  }

  /** Lists the ids of all leases. */
  public CompletionStage<List<Long>> list() {
    return channel.call(
        RpcMethods.LEASE_LEASES,
        LeaseLeasesRequest.getDefaultInstance(),
        response -> response.getLeasesList().stream().map(LeaseStatus::getID).toList());
  }

  /**
   * Revokes a lease and deletes its keys. Succeeds if the lease no longer exists. If this client
   * keeps it alive, its handles are lost immediately, even if the call fails.
   */
  public CompletionStage<Void> revoke(long id) {
    return renewer.revoke(id);
  }
}
