package io.quorate.client;

import io.quorate.base.Bytes;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.CompactionRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Publisher;

/**
 * A client of a Quorate or etcd cluster. It is thread-safe and uses one connection to each member,
 * so a program needs only one client.
 *
 * <p>The client calls the members round-robin. It avoids a member that is down, unresponsive,
 * without a leader or not serving. A read without a response is retried on another member. A write
 * is retried only if it certainly had no effect; otherwise it fails with {@link
 * ClientException.Ambiguous}. Every call completes within {@link ClientBuilder#callTimeout}.
 *
 * <p>Dependent stages run on an I/O thread of the client, unless they name an executor ({@code
 * thenApplyAsync}). They must not block there; a blocking wait for another call of the client
 * throws an exception.
 */
public final class Client implements AutoCloseable {
  private final GrpcChannel channel;
  private final LeaseRenewer leaseRenewer;
  private final Leases leases;
  private final Cluster cluster;
  private final Maintenance maintenance;
  private final Auth auth;

  Client(GrpcChannel channel) {
    this.channel = channel;
    this.leaseRenewer = new LeaseRenewer(channel);
    this.leases = new Leases(channel, leaseRenewer);
    this.cluster = new Cluster(channel);
    this.maintenance = new Maintenance(channel);
    this.auth = new Auth(channel);
  }

  /**
   * Configures a client for the members at {@code endpoints}: {@code http://host:port}, {@code
   * https://host:port} or {@code host:port}. One reachable endpoint is enough.
   *
   * @throws IllegalArgumentException if one of them is not an endpoint; the message names it
   */
  public static ClientBuilder at(String... endpoints) {
    return ClientBuilder.at(endpoints);
  }

  /** As {@link #at(String...)}. */
  public static ClientBuilder at(List<String> endpoints) {
    return ClientBuilder.at(endpoints);
  }

  // Keys.

  /** Reads a key; empty if it does not exist. */
  public CompletionStage<Optional<KeyValue>> get(Bytes key) {
    return channel.call(
        RpcMethods.RANGE,
        EtcdRequests.range(Range.of(key)),
        response ->
            response.getKvsCount() == 0
                ? Optional.empty()
                : Optional.of(EtcdResponses.keyValue(response.getKvs(0))));
  }

  /** Reads a key, in UTF-8; empty if it does not exist. */
  public CompletionStage<Optional<KeyValue>> get(String key) {
    return get(Bytes.utf8(key));
  }

  /** Reads a range in one response; meant for small ranges. */
  public CompletionStage<RangeResult> range(Range range) {
    return channel.call(Pager.method(range), EtcdRequests.range(range), EtcdResponses::range);
  }

  /**
   * Streams the keys of a range, all as of one revision. Keys are read from the members only as the
   * subscriber requests them. If that takes so long that the revision is compacted, the stream
   * fails with {@link ClientException.Compacted}. Each subscriber starts its own read.
   */
  public Publisher<KeyValue> stream(Range range) {
    return subscriber -> new RangeSubscription(subscriber, channel, range).start();
  }

  /** Counts the existing keys in {@code keys}. */
  public CompletionStage<Long> count(Interval keys) {
    return channel.call(
        RpcMethods.RANGE,
        EtcdRequests.range(Range.of(keys).only(Range.Parts.COUNT)),
        response -> response.getCount());
  }

  /** Writes one key. */
  public CompletionStage<PutResult> put(Bytes key, Bytes value) {
    return put(Put.of(key, value));
  }

  /** Writes one key; key and value are in UTF-8. */
  public CompletionStage<PutResult> put(String key, String value) {
    return put(Put.of(key, value));
  }

  /** Writes one key. */
  public CompletionStage<PutResult> put(Put put) {
    return channel.call(RpcMethods.PUT, EtcdRequests.put(put), EtcdResponses::put);
  }

  /** Deletes one key, if it exists. */
  public CompletionStage<DeleteResult> delete(Bytes key) {
    return delete(Delete.of(key));
  }

  /** Deletes one key, in UTF-8, if it exists. */
  public CompletionStage<DeleteResult> delete(String key) {
    return delete(Delete.of(key));
  }

  /** Deletes keys. */
  public CompletionStage<DeleteResult> delete(Delete delete) {
    return channel.call(RpcMethods.DELETE, EtcdRequests.delete(delete), EtcdResponses::delete);
  }

  /** Executes a transaction: all its operations take effect atomically, in one revision. */
  public CompletionStage<TxnResult> txn(Txn txn) {
    return channel.call(
        txn.isRead() ? RpcMethods.TXN.with(Idempotency.IDEMPOTENT) : RpcMethods.TXN,
        EtcdRequests.txn(txn),
        EtcdResponses::txn);
  }

  /**
   * Compacts the history: removes what was superseded at or below {@code revision}.
   *
   * @param isPhysical whether the call waits until the space is free
   */
  public CompletionStage<Void> compact(long revision, boolean isPhysical) {
    return channel.call(
        RpcMethods.COMPACT,
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(isPhysical).build(),
        response -> null);
  }

  // Watches and leases.

  /**
   * Watches keys. Each change is delivered once and in order, even if members or connections fail,
   * until the subscriber cancels. The watch terminates on its own only if a member rejects it, if
   * the next change is compacted or the store is replaced and the watch did not begin with a list,
   * or when the client is closed. Each subscriber has its own watch.
   */
  public Publisher<WatchSignal> watch(Watch watch) {
    return monitoredWatch(watch, Watch.Monitor.NONE);
  }

  /** As {@link #watch(Watch)}, and tells {@code monitor} whether the watch is up to date. */
  public Publisher<WatchSignal> monitoredWatch(Watch watch, Watch.Monitor monitor) {
    return subscriber -> new WatchSubscription(subscriber, channel, watch, monitor).start();
  }

  /**
   * Grants a lease and keeps it alive.
   *
   * @param ttl the time to live after the last keep-alive; rounded up to seconds
   */
  public CompletionStage<Lease> lease(Duration ttl) {
    return leaseRenewer.grant(ttl);
  }

  /** Access to leases by id. */
  public Leases leases() {
    return leases;
  }

  /** The members of the cluster. */
  public Cluster cluster() {
    return cluster;
  }

  /** The maintenance API: status, hashes, alarms, snapshots. */
  public Maintenance maintenance() {
    return maintenance;
  }

  /** Users, roles and permissions. */
  public Auth auth() {
    return auth;
  }

  /** Whether the client can reach its cluster at this moment. Never blocks. */
  public ConnectionState connectionState() {
    return channel.states().current();
  }

  /**
   * Publishes the current state, and then each change of its status, until the client is closed. A
   * slow subscriber gets only the latest state.
   */
  public Publisher<ConnectionState> connectionStates() {
    return channel.states()::subscribe;
  }

  /**
   * Terminates every call, watch and lease in flight with {@link ClientException.Closed} or {@link
   * LeaseState.Reason#CLOSED}. Blocks for at most a few seconds, until the connections of the
   * client are closed and its threads have stopped. Leases are not revoked; they expire.
   */
  @Override
  public void close() {
    channel.close();
  }
}
