package io.quorate.client;

import io.quorate.base.Bytes;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.codec.Codec;
import io.quorate.client.codec.TypedClient;
import io.quorate.client.driver.Driver;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.CompactionRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Publisher;
import java.util.function.Consumer;
import java.util.stream.Stream;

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
  private final Transport channel;
  private final LeaseRenewer leaseRenewer;
  private final Driver driver;
  private final Namespace namespace;
  private final Leases leases;
  private final Cluster cluster;
  private final Maintenance maintenance;
  private final Auth auth;

  static {
    Driver.locateWith(client -> client.driver);
  }

  Client(Transport channel) {
    this(channel, new LeaseRenewer(channel), new Driver(channel), Namespace.NONE);
  }

  private Client(Transport channel, LeaseRenewer leaseRenewer, Driver driver, Namespace namespace) {
    this.driver = driver;
    this.channel = channel;
    this.leaseRenewer = leaseRenewer;
    this.namespace = namespace;
    this.leases = new Leases(channel, leaseRenewer, namespace);
    this.cluster = new Cluster(channel);
    this.maintenance = new Maintenance(channel, leases);
    this.auth = new Auth(channel);
  }

  /**
   * Configures a client for the members at {@code endpoints}: {@code http://host:port}, {@code
   * https://host:port}, {@code host:port}, {@code unix://path} or {@code unixs://path}. Each string
   * may be a list with commas or spaces. One reachable endpoint is enough.
   *
   * @throws IllegalArgumentException if one of them is not an endpoint; the message names it
   */
  public static ClientBuilder at(String... endpoints) {
    return ClientBuilder.at(List.of(endpoints));
  }

  /** As {@link #at(String...)}. */
  public static ClientBuilder at(List<String> endpoints) {
    return ClientBuilder.at(endpoints);
  }

  /** As {@link #at(String...)}, for a collection of {@link URI}s or of strings. */
  // With Collection<URI>, at(List.of()) and at(new ArrayList<>()) would be ambiguous.
  public static ClientBuilder at(Collection<?> endpoints) {
    return ClientBuilder.at(endpoints);
  }

  /** As {@link #at(String...)}. */
  public static ClientBuilder at(URI endpoint, URI... more) {
    return ClientBuilder.at(Stream.concat(Stream.of(endpoint), Stream.of(more)).toList());
  }

  /**
   * Configures a client for the members in the DNS SRV records {@code _etcd-client-ssl._tcp} of
   * {@code domain}. If there are none, a client without TLS settings takes those of {@code
   * _etcd-client._tcp}. Certificates must be valid for {@code domain}, unless {@link
   * ClientBuilder#serverName} is set. The records are looked up in the background, and again while
   * no member is ready.
   *
   * @throws IllegalArgumentException if {@code domain} is not a DNS name
   */
  public static ClientBuilder discover(String domain) {
    return discover(domain, "");
  }

  /**
   * As {@link #discover(String)}, for one of several clusters in a domain: the records are {@code
   * _etcd-client-ssl-<service>._tcp} and {@code _etcd-client-<service>._tcp}.
   */
  public static ClientBuilder discover(String domain, String service) {
    return ClientBuilder.discover(domain, service);
  }

  // Views.

  /** A view of this client whose methods wait for their results. */
  public BlockingClient blocking() {
    return BlockingClient.of(this);
  }

  /** A view of this client whose values are converted by {@code codec}. */
  public <T> TypedClient<T> typed(Codec<T> codec) {
    return TypedClient.of(this, codec);
  }

  /**
   * A view of this client that sees only the keys that begin with {@code prefix}, and sees them
   * without it. An interval without an end, such as {@link Interval#all}, ends with the namespace.
   * Namespaces nest, and recipes work within them.
   *
   * <p>Only keys are translated. Revisions, {@link #compact}, the ids of leases, {@link #cluster},
   * {@link #maintenance} and {@link #auth} are those of the whole store, so a permission names its
   * keys with the prefix. The view shares the connections of this client: {@link #close} on either
   * closes both, and a view that is no longer needed can simply be dropped.
   */
  public Client namespace(Bytes prefix) {
    return new Client(channel, leaseRenewer, driver, namespace.nested(prefix));
  }

  /** As {@link #namespace(Bytes)}, with a prefix in UTF-8. No separator is added. */
  public Client namespace(String prefix) {
    return namespace(Bytes.utf8(prefix));
  }

  // Keys.

  /** Reads a key; empty if it does not exist. */
  public CompletionStage<Optional<KeyValue>> get(Bytes key) {
    return channel.call(
        RpcMethods.RANGE,
        EtcdRequests.range(namespace.prefixed(Range.of(key))),
        response ->
            response.getKvsCount() == 0
                ? Optional.empty()
                : Optional.of(namespace.remove(EtcdResponses.keyValue(response.getKvs(0)))));
  }

  /** Reads a key, in UTF-8; empty if it does not exist. */
  public CompletionStage<Optional<KeyValue>> get(String key) {
    return get(Bytes.utf8(key));
  }

  /** Reads a range in one response; meant for small ranges. */
  public CompletionStage<RangeResult> range(Range range) {
    return channel.call(
        Pager.method(range),
        EtcdRequests.range(namespace.prefixed(range)),
        namespace.removing(EtcdResponses::range));
  }

  /**
   * Streams the keys of a range, all as of one revision. Keys are read from the members only as the
   * subscriber requests them. If that takes so long that the revision is compacted, the stream
   * fails with {@link ClientException.Compacted}. Each subscriber starts its own read.
   */
  public Publisher<KeyValue> stream(Range range) {
    Range stored = namespace.prefixed(range);
    return namespace.removeFromKeys(
        subscriber -> new RangeSubscription(subscriber, channel, stored).start());
  }

  /** Counts the existing keys in {@code keys}. */
  public CompletionStage<Long> count(Interval keys) {
    return channel.call(
        RpcMethods.RANGE,
        EtcdRequests.range(namespace.prefixed(Range.of(keys).only(Range.Parts.COUNT))),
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
    return channel.call(
        RpcMethods.PUT,
        EtcdRequests.put(namespace.prefixed(put)),
        namespace.removing(EtcdResponses::put));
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
    return channel.call(
        RpcMethods.DELETE,
        EtcdRequests.delete(namespace.prefixed(delete)),
        namespace.removing(EtcdResponses::delete));
  }

  /** Executes a transaction: all its operations take effect atomically, in one revision. */
  public CompletionStage<TxnResult> txn(Txn txn) {
    return channel.call(
        txn.isRead() ? RpcMethods.TXN.with(Idempotency.IDEMPOTENT) : RpcMethods.TXN,
        EtcdRequests.txn(namespace.prefixed(txn)),
        namespace.removing(EtcdResponses::txn));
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

  /**
   * Watches keys as {@link #watch(Watch)} does, until the watcher is closed. A watch from now on
   * begins with its first signal, a {@link WatchSignal.Bookmark}, and not when this method returns.
   *
   * @param listener gets each signal on an I/O thread of the client, and must not block
   * @param onFailure gets the reason if the watch ends on its own, or what {@code listener} threw,
   *     which ends it too
   */
  public Watcher watch(
      Watch watch, Consumer<? super WatchSignal> listener, Consumer<? super Throwable> onFailure) {
    return Watcher.of(watch(watch), listener, onFailure);
  }

  /** As {@link #watch(Watch)}, and tells {@code monitor} whether the watch is up to date. */
  public Publisher<WatchSignal> monitoredWatch(Watch watch, Watch.Monitor monitor) {
    Watch stored = namespace.prefixed(watch);
    return namespace.removeFromSignals(
        subscriber -> new WatchSubscription(subscriber, channel, stored, monitor).start());
  }

  /**
   * Grants a lease and keeps it alive. That includes a lease that arrives just before the stage is
   * cancelled, which Reactor discards, so follow a cancellation with {@code
   * stage.thenAccept(Lease::revoke)}.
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
    return channel.states();
  }

  /**
   * Terminates every call, watch and lease in flight with {@link ClientException.Closed} or {@link
   * LeaseState.Reason#CLOSED}. Blocks for at most a few seconds, until the connections of the
   * client are closed and its threads have stopped. Leases are not revoked; they expire. A client
   * and all its {@linkplain #namespace(Bytes) namespaces} close together.
   */
  @Override
  public void close() {
    channel.close();
  }
}
