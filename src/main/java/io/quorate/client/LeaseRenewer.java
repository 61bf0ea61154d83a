package io.quorate.client;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.LeaseState.Lost;
import io.quorate.client.LeaseState.Reason;
import io.quorate.client.wire.ClientFuture;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.Watchdog;
import io.quorate.client.wire.transport.Backoff;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leases of a client alive, over one stream to one member. When the stream ends or gets
 * no responses, the next one goes to another member. {@link LeaseSchedule} decides when each lease
 * is renewed. Any thread may add or end the handles of a lease; all other state changes on the
 * first I/O thread of the client.
 */
final class LeaseRenewer implements Transport.Listener {
  /** The longest and the shortest interval between ticks, while there are leases. */
  private static final long TICK_MILLIS_MAX = 100;

  private static final long TICK_MILLIS_MIN = 5;

  /** The maximum number of responses that are requested, and of keep-alives that one tick sends. */
  private static final int IN_FLIGHT_MAX = 1_024;

  /** An interval between ticks from which a loss is blamed on this process. */
  private static final long PAUSE_MILLIS_MIN = 1_000;

  private static final Lost REVOKED = new Lost(Reason.GONE, "this client revoked the lease");
  private static final String NO_RESPONSE = "a keep-alive got no response in time";

  private static final Backoff REOPEN_BACKOFF = new Backoff(20, 500);

  private final Transport channel;
  private final LeaseSchedule schedule;

  /** The handles of each lease, in an immutable list that is never empty. */
  private final Map<Long, List<Lease>> leases = new ConcurrentHashMap<>();

  /** The leases whose keep-alives are in flight, in the order in which the member responds. */
  private final Set<Long> unanswered = new LinkedHashSet<>();

  /** The leases that were refused since their last renewal. */
  private final Map<Long, Refusal> refusals = new HashMap<>();

  private @Nullable GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream;
  private boolean isTicking;
  private boolean isBackingOff;
  private int failures;
  private long refusalCount;
  private long tickedAt;

  /** Why the last stream ended, unless a response has arrived since. */
  private String streamFailure = NO_RESPONSE;

  /** A refused keep-alive with its number, counted from 1. */
  private record Refusal(long number, String text) {}

  LeaseRenewer(Transport channel) {
    this.channel = channel;
    this.schedule = new LeaseSchedule(() -> channel.scheduler().random().nextLong());
    channel.addListener(this);
    channel.whileBlocked(this::onBlocked);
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
   * Makes a call that results in a lease, whose handle is dropped if the caller has given up
   * meanwhile.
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
            sentAt::set);
    var _ =
        call.whenComplete((lease, failure) -> {
          if (lease == null) {
            var ignored = registered.thenAccept(this::drop);
          }
        });
    return call;
  }

  private Lease register(long id, Duration ttl, long requestedAt) {
    Lease lease = new Lease(id, ttl, requestedAt + ttl.toNanos(), this);
    leases.merge(
        id, List.of(lease), (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
    channel.execute(() -> {
      if (!handles(id).contains(lease)) {
        return;
      }
      lease.renewed(ttl, schedule.granted(id, ttl.toNanos(), requestedAt));
      if (channel.isClosed()) {
        loseAll(closed());
      } else if (!isTicking) {
        isTicking = true;
        tickedAt = channel.nanoTime();
        tick();
      }
    });
    if (channel.isClosed()) {
      // The client was closed before the lease was registered, so nothing else ends it.
      lease.lose(closed());
    }
    return lease;
  }

  private List<Lease> handles(long id) {
    return leases.getOrDefault(id, List.of());
  }

  /** Removes a handle that no caller has received. Other handles keep the lease alive. */
  private void drop(Lease lease) {
    leases.computeIfPresent(
        lease.id(),
        (id, all) -> {
          List<Lease> others = all.stream().filter(each -> each != lease).toList();
          return others.isEmpty() ? null : others;
        });
    unschedule(lease.id());
  }

  /** Stops the keep-alives of a lease, and tells all its handles. Any thread may call it. */
  private void lose(long id, Lost how) {
    detach(id).forEach(lease -> lease.lose(how));
  }

  /** Precedes the callbacks of a loss, which may keep the same lease again. */
  private List<Lease> detach(long id) {
    List<Lease> handles = leases.remove(id);
    if (handles == null) {
      return List.of();
    }
    unschedule(id);
    return handles;
  }

  private void unschedule(long id) {
    channel.execute(() -> {
      if (!leases.containsKey(id)) {
        schedule.remove(id);
        refusals.remove(id);
      }
    });
  }

  /** A handle that was lost before has no effect on later handles. */
  void abandon(Lease lease) {
    List<Lease> all = handles(lease.id()).contains(lease) ? detach(lease.id()) : List.of();
    lease.lose(new Lost(Reason.RELEASED, "the lease was abandoned"));
    Lost how = new Lost(Reason.UNRENEWED, "the lease was abandoned through another handle");
    all.forEach(other -> other.lose(how));
  }

  CompletionStage<Void> revoke(Lease lease) {
    lease.lose(new Lost(Reason.RELEASED, REVOKED.message()));
    return revoke(lease.id());
  }

  /** Revokes a lease. Succeeds if the lease does not exist any more. */
  CompletionStage<Void> revoke(long id) {
    lose(id, REVOKED);
    ClientFuture<Void> ended = new ClientFuture<>();
    CompletionStage<LeaseRevokeResponse> called =
        channel.call(
            RpcMethods.LEASE_REVOKE.with(Idempotency.IDEMPOTENT),
            LeaseRevokeRequest.newBuilder().setID(id).build(),
            Function.identity());
    called.whenComplete((response, failure) -> {
      if (failure == null || isGone(failure)) {
        // A call of keep may have overtaken the revocation.
        lose(id, REVOKED);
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
      streamFailure = NO_RESPONSE;
      closeStream("no lease is left");
      return;
    }
    GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> active = stream;
    boolean isReady = active != null && active.isReady();
    long now = channel.nanoTime();
    long pauseMillis = TimeUnit.NANOSECONDS.toMillis(now - tickedAt);
    tickedAt = now;
    LeaseSchedule.Work work = schedule.work(now, isReady ? IN_FLIGHT_MAX : 0);
    work.lost().forEach(id -> lose(id, new Lost(Reason.UNRENEWED, whyUnrenewed(id, pauseMillis))));
    if (active == null) {
      openStream();
    } else if (isReady) {
      renew(active, work.renew());
    }
    if (work.isStalled() && active != null) {
      active.cancelIfStalled(NO_RESPONSE);
    }
    channel.schedule(
        schedule.millisToNext(channel.nanoTime(), TICK_MILLIS_MIN, TICK_MILLIS_MAX), this::tick);
  }

  /** A refusal ends the stream for the leases behind it, so the latest to be refused goes last. */
  private void renew(GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> on, List<Long> ids) {
    for (long id : ids.stream().sorted(Comparator.comparingLong(this::refusalNumber)).toList()) {
      unanswered.add(id);
      on.send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }
  }

  private long refusalNumber(long id) {
    Refusal refusal = refusals.get(id);
    return refusal == null ? 0 : refusal.number();
  }

  private String whyUnrenewed(long id, long pauseMillis) {
    Refusal refusal = refusals.get(id);
    if (refusal != null) {
      return "a member refused to renew the lease: " + refusal.text();
    }
    if (pauseMillis >= PAUSE_MILLIS_MIN) {
      return "the lease was not renewed in time: the process was paused, or the client's I/O thread"
          + " was busy, for "
          + pauseMillis
          + " ms";
    }
    ConnectionState state = channel.states().current();
    return "no member renewed the lease in time: "
        + (state.status() == ConnectionState.Status.READY ? streamFailure : state.detail());
  }

  /** Stands in for the ticks: loses the leases that may expire before the watchdog calls again. */
  private void onBlocked(Watchdog.Stall stall) {
    long next = channel.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Watchdog.TICK_MILLIS);
    String what =
        stall.millis() < PAUSE_MILLIS_MIN
            ? "no member renewed the lease in time, and "
            : "the lease was not renewed in time: ";
    Lost how = new Lost(Reason.UNRENEWED, what + stall.describe());
    leases.forEach((id, all) -> {
      if (all.stream().noneMatch(lease -> lease.isHeldAt(next))) {
        lose(id, how);
      }
    });
  }

  private void openStream() {
    if (!isBackingOff) {
      GrpcStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> opening =
          channel.stream(RpcMethods.LEASE_KEEP_ALIVE, new Receiver());
      stream = opening;
      unanswered.clear();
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

  @SuppressWarnings("ReferenceEquality") // The same stream, not an equal one.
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
        streamFailure = NO_RESPONSE;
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
    refusals.remove(id);
    unanswered.remove(id);
    if (!schedule.contains(id)) {
      return;
    }
    if (ttlSeconds <= 0) {
      lose(id, new Lost(Reason.GONE, "the lease no longer exists"));
    } else {
      Duration ttl = Duration.ofSeconds(ttlSeconds);
      long until = schedule.renewed(id, ttl.toNanos());
      handles(id).forEach(lease -> lease.renewed(ttl, until));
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
    streamFailure = text;
    if (decision.action() == RetryDecision.Action.REFUSED && !unanswered.isEmpty()) {
      long id = unanswered.iterator().next();
      if (schedule.contains(id) && refusals.put(id, new Refusal(++refusalCount, text)) == null) {
        // The leases behind it have not had their turn, so they must not wait for a back-off.
        return;
      }
    }
    isBackingOff = true;
    channel.schedule(
        REOPEN_BACKOFF.delayMillis(++failures, channel.scheduler().random()),
        () -> isBackingOff = false);
  }

  @Override
  public void onChannelClosed() {
    channel.execute(() -> loseAll(closed()));
  }

  @Override
  public void onStoreReplaced(String why) {
    loseAll(new Lost(Reason.GONE, "the store was replaced: " + why));
  }

  private static Lost closed() {
    return new Lost(Reason.CLOSED, "the client was closed");
  }

  private void loseAll(Lost how) {
    List.copyOf(leases.keySet()).forEach(id -> lose(id, how));
  }
}
