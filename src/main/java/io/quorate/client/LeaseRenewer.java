package io.quorate.client;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.Backoff;
import io.quorate.client.wire.ClientFuture;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leases of a client alive, over one stream to one member. When the stream ends or gets
 * no responses, the next one goes to another member. {@link LeaseSchedule} decides when each lease
 * is renewed. Its state changes on the first I/O thread of the client.
 */
final class LeaseRenewer implements GrpcChannel.Listener {
  /** The longest and the shortest interval between ticks, while there are leases. */
  private static final long TICK_MILLIS_MAX = 100;

  private static final long TICK_MILLIS_MIN = 5;

  /** The maximum number of responses that are requested, and of keep-alives that one tick sends. */
  private static final int IN_FLIGHT_MAX = 1_024;

  private static final Backoff REOPEN_BACKOFF = new Backoff(20, 500);

  private final GrpcChannel channel;
  private final LeaseSchedule schedule = new LeaseSchedule(ThreadLocalRandom.current());
  private final Map<Long, Lease> leases = new HashMap<>();
  private @Nullable GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream;
  private boolean isTicking;
  private boolean isBackingOff;
  private int failures;

  LeaseRenewer(GrpcChannel channel) {
    this.channel = channel;
    channel.addListener(this);
  }

  long nanoTime() {
    return channel.nanoTime();
  }

  /** Grants a lease and keeps it alive. */
  CompletionStage<Lease> grant(Duration ttl) {
    // A retry may grant a second lease. Nobody renews it, so it soon expires.
    return obtain(
        RpcMethods.LEASE_GRANT.with(Idempotency.IDEMPOTENT),
        LeaseGrantRequest.newBuilder().setTTL(Leases.seconds(ttl)).build(),
        (response, sentAt) ->
            register(response.getID(), Duration.ofSeconds(response.getTTL()), sentAt));
  }

  /** Keeps an existing lease alive. */
  CompletionStage<Lease> keep(long id) {
    return obtain(
        RpcMethods.LEASE_TIME_TO_LIVE,
        LeaseTimeToLiveRequest.newBuilder().setID(id).build(),
        (response, sentAt) -> {
          if (response.getTTL() < 0) {
            throw new ClientException.Refused(
                EtcdError.LEASE_NOT_FOUND.code(), EtcdError.LEASE_NOT_FOUND.text());
          }
          // A lease that is about to expire is renewed at once.
          return register(id, Duration.ofSeconds(Math.max(1, response.getTTL())), sentAt);
        });
  }

  /**
   * Makes a call that results in a lease, which is abandoned if the caller has given up meanwhile.
   *
   * @param toLease also gets the time of the attempt that got the response. The time to live counts
   *     from there, since the call may have waited for a connection
   */
  private <Q extends MessageLite, A extends MessageLite> CompletionStage<Lease> obtain(
      RpcMethod<Q, A> method, Q request, BiFunction<A, Long, Lease> toLease) {
    AtomicLong sentAt = new AtomicLong();
    CompletableFuture<Lease> registered = new CompletableFuture<>();
    ClientFuture<Lease> call =
        channel.call(
            method,
            request,
            response -> {
              Lease lease = toLease.apply(response, sentAt.get());
              registered.complete(lease);
              return lease;
            },
            () -> sentAt.set(channel.nanoTime()));
    var unused =
        call.whenComplete(
            (lease, failure) -> {
              if (lease == null) {
                var ignored = registered.thenAccept(Lease::abandon);
              }
            });
    return call;
  }

  private Lease register(long id, Duration ttl, long requestedAt) {
    Lease lease = new Lease(id, ttl, requestedAt + ttl.toNanos(), this);
    channel.execute(
        () -> {
          leases.put(id, lease);
          lease.renewed(ttl, schedule.granted(id, ttl.toNanos(), requestedAt));
          if (channel.isClosed()) {
            loseAll(closed());
          } else if (!isTicking) {
            isTicking = true;
            tick();
          }
        });
    if (channel.isClosed()) {
      // The client was closed before the lease was registered, so nothing else ends it.
      lease.lose(closed());
    }
    return lease;
  }

  /** Stops the keep-alives of {@code lease}. */
  void release(Lease lease, LeaseState.Lost how) {
    lease.lose(how);
    channel.execute(
        () -> {
          schedule.remove(lease.id());
          leases.remove(lease.id());
        });
  }

  CompletionStage<Void> revoke(Lease lease) {
    release(
        lease, new LeaseState.Lost(LeaseState.Reason.RELEASED, "this client revoked the lease"));
    return revoke(lease.id());
  }

  /** Revokes a lease. Succeeds if the lease does not exist any more. */
  CompletionStage<Void> revoke(long id) {
    ClientFuture<Void> ended = new ClientFuture<>();
    CompletionStage<LeaseRevokeResponse> called =
        channel.call(
            RpcMethods.LEASE_REVOKE.with(Idempotency.IDEMPOTENT),
            LeaseRevokeRequest.newBuilder().setID(id).build(),
            Function.identity());
    called.whenComplete(
        (response, failure) -> {
          if (failure == null || isGone(failure)) {
            ended.complete(null);
          } else {
            ended.completeExceptionally(failure);
          }
        });
    return ended;
  }

  private static boolean isGone(Throwable failure) {
    return failure instanceof ClientException.Refused refused
        && refused.error().filter(EtcdError.LEASE_NOT_FOUND::equals).isPresent();
  }

  private void tick() {
    if (leases.isEmpty()) {
      isTicking = false;
      closeStream("no lease is left");
      return;
    }
    GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> active = stream;
    boolean isReady = active != null && active.isReady();
    LeaseSchedule.Work work = schedule.work(channel.nanoTime(), isReady ? IN_FLIGHT_MAX : 0);
    work.lost().forEach(this::onExpired);
    if (active == null) {
      openStream();
    } else if (isReady) {
      work.renew().forEach(id -> active.send(LeaseKeepAliveRequest.newBuilder().setID(id).build()));
    }
    if (work.isStalled() && active != null) {
      active.suspect("a keep-alive got no response in time");
      active.cancel("a keep-alive got no response in time");
    }
    channel.schedule(
        schedule.millisToNext(channel.nanoTime(), TICK_MILLIS_MIN, TICK_MILLIS_MAX), this::tick);
  }

  private void onExpired(long id) {
    Lease lease = leases.remove(id);
    if (lease != null) {
      lease.lose(
          new LeaseState.Lost(
              LeaseState.Reason.UNRENEWED,
              "no member renewed the lease in time: " + channel.describeFailures()));
    }
  }

  private void openStream() {
    if (!isBackingOff) {
      GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> opening =
          channel.stream(RpcMethods.LEASE_KEEP_ALIVE, new Receiver());
      stream = opening;
      channel.open(opening);
    }
  }

  private void closeStream(String why) {
    GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> dropped = stream;
    stream = null;
    if (dropped != null) {
      dropped.cancel(why);
    }
  }

  private final class Receiver
      extends GrpcStream.Receiver<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
    @Override
    public void onOpen(GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> opened) {
      opened.request(IN_FLIGHT_MAX);
    }

    @Override
    public void onMessage(
        GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> from,
        LeaseKeepAliveResponse message) {
      from.request(1);
      if (from == stream) {
        failures = 0;
        onRenewed(message.getID(), message.getTTL());
      }
    }

    @Override
    public void onEnd(
        GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> from, Code code, String text) {
      if (from == stream) {
        stream = null;
        onStreamEnd(from, code, text);
      }
    }
  }

  private void onRenewed(long id, long ttlSeconds) {
    Lease lease = leases.get(id);
    if (lease == null) {
      return;
    }
    if (ttlSeconds <= 0) {
      schedule.remove(id);
      leases.remove(id);
      lease.lose(new LeaseState.Lost(LeaseState.Reason.GONE, "the lease no longer exists"));
    } else {
      Duration ttl = Duration.ofSeconds(ttlSeconds);
      lease.renewed(ttl, schedule.renewed(id, ttl.toNanos()));
    }
  }

  private void onStreamEnd(
      GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> from, Code code, String text) {
    schedule.disconnected(channel.nanoTime());
    RetryDecision decision = RetryDecision.of(code, text, true, Idempotency.IDEMPOTENT);
    if (decision.action() == RetryDecision.Action.AUTHENTICATE) {
      channel.renewToken(from);
    }
    if (decision.isMemberSuspect()) {
      from.suspect(text);
    }
    isBackingOff = true;
    channel.schedule(
        REOPEN_BACKOFF.delayMillis(++failures, ThreadLocalRandom.current()),
        () -> isBackingOff = false);
  }

  @Override
  public void onChannelClosed() {
    channel.execute(() -> loseAll(closed()));
  }

  @Override
  public void onStoreReplaced(String why) {
    loseAll(new LeaseState.Lost(LeaseState.Reason.GONE, "the store was replaced: " + why));
  }

  private static LeaseState.Lost closed() {
    return new LeaseState.Lost(LeaseState.Reason.CLOSED, "the client was closed");
  }

  private void loseAll(LeaseState.Lost how) {
    for (Lease lease : List.copyOf(leases.values())) {
      release(lease, how);
    }
  }
}
