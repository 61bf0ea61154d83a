package io.quorate.chaos.junit.runtime;

import io.quorate.chaos.cluster.DirectedLink;
import io.quorate.chaos.cluster.ObservedCall;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.nemesis.Application;
import io.quorate.chaos.nemesis.ShortLeases;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Records the calls and leases of the application under test. Thread-safe. */
final class ApplicationLog implements Application {
  /** Further calls are not recorded, so that the report can read the history. */
  static final int CALLS_MAX = 1_000_000;

  /** The oldest of more leases is recorded as it is, and forgotten. */
  static final int LEASES_MAX = 100_000;

  private static final Set<String> STREAMS = Set.of("Watch/Watch", "Lease/LeaseKeepAlive");

  private final HistoryRecorder recorder;
  private final Set<String> instances = new LinkedHashSet<>();
  private final LinkedHashMap<Long, Fact.LeaseUse> leases = new LinkedHashMap<>();
  private long shortLeasesUntil;
  private long calls;

  ApplicationLog(HistoryRecorder recorder) {
    this.recorder = recorder;
  }

  synchronized void onCall(ObservedCall call) {
    long now = recorder.now();
    instances.add(call.instance());
    if (call.response() instanceof LeaseKeepAliveResponse renewal) {
      onLease(call.instance(), renewal.getID(), renewal.getTTL(), now);
    } else if (!STREAMS.contains(call.method()) && calls++ < CALLS_MAX) {
      recorder.record(factOf(call, now));
    }
    if (call.response() instanceof LeaseGrantResponse grant) {
      onLease(call.instance(), grant.getID(), grant.getTTL(), now);
    } else if (call.request() instanceof LeaseRevokeRequest revoke && call.error().isEmpty()) {
      leases.computeIfPresent(
          revoke.getID(),
          (id, use) ->
              new Fact.LeaseUse(
                  new Span(use.at(), now), use.instance(), id, use.ttlSeconds(), true));
    }
  }

  private static Fact.Call factOf(ObservedCall call, long now) {
    Span span = new Span(Math.max(0, now - (System.nanoTime() - call.sentNanos())), now);
    boolean isDone = call.error().isEmpty();
    return new Fact.Call(
        span,
        call.instance(),
        call.method().isEmpty()
            ? "a connection without gRPC"
            : CallText.request(call.method(), call.request()),
        isDone ? OperationOutcome.DONE : OperationOutcome.UNKNOWN,
        isDone ? CallText.response(call.response()) : call.error(),
        call.isLate());
  }

  private void onLease(String instance, long id, long ttl, long now) {
    if (ttl <= 0) {
      return;
    }
    Fact.LeaseUse known = leases.get(id);
    leases.put(
        id,
        new Fact.LeaseUse(
            new Span(known == null ? now : known.at(), now), instance, id, ttl, false));
    if (ttl <= ShortLeases.TTL_MAX.toSeconds()) {
      shortLeasesUntil = Math.max(shortLeasesUntil, now + TimeUnit.SECONDS.toNanos(ttl));
    }
    if (leases.size() > LEASES_MAX) {
      recorder.record(leases.pollFirstEntry().getValue());
    }
  }

  synchronized boolean hasSeenCall() {
    return !instances.isEmpty();
  }

  /** Unnamed clients beside named ones belong to the test, which must not be cut off for them. */
  @Override
  public synchronized List<String> instances() {
    List<String> named =
        instances.stream().filter(name -> !name.equals(DirectedLink.CLIENT)).sorted().toList();
    return named.isEmpty() ? List.of(DirectedLink.CLIENT) : named;
  }

  /** The instance that has the lease; empty if that is not known. */
  synchronized String ownerOf(long lease) {
    Fact.LeaseUse use = leases.get(lease);
    return use == null ? "" : use.instance();
  }

  @Override
  public boolean owns(String instance, long lease) {
    return ownerOf(lease).equals(instance);
  }

  @Override
  public synchronized boolean usesLeases() {
    return recorder.now() < shortLeasesUntil;
  }

  synchronized boolean hasUsedLeases() {
    return shortLeasesUntil > 0;
  }

  synchronized void recordLeases() {
    leases.values().forEach(recorder::record);
  }
}
