package io.quorate.tools.utl.migrate;

import io.quorate.base.EtcdError;
import io.quorate.base.MigrationLease;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Lease;
import io.quorate.client.Leases;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The leases in the copy of a migration. Those of the source are granted with their ids, and kept
 * alive: only their end in the source may delete keys. One thread; blocks.
 */
final class LeaseCopy {
  /**
   * The TTL of a lease that ended in the source before it was copied; its keys are deleted soon.
   */
  private static final Duration ENDED_TTL = Duration.ofHours(1);

  /** Well below the shortest TTL that a cluster grants by default. */
  private static final Duration RESUME_EVERY = Duration.ofMillis(500);

  /** How long the copy records no times after an interrupted migration. */
  private static final Duration MARK_TTL = Duration.ofMinutes(1);

  private final Leases from;
  private final Leases to;
  private final Map<Long, Lease> kept = new HashMap<>();
  private Optional<Lease> mark = Optional.empty();
  private long resumedNanos = System.nanoTime();

  LeaseCopy(Client from, Client to) {
    this.from = from.leases();
    this.to = to.leases();
  }

  /** Begins to renew the leases that the copy has. */
  void keepPresent() {
    keep(ids(to));
  }

  /** Makes sure that the copy has the {@link MigrationLease}. Cheap while it does. */
  void mark() {
    if (mark.filter(Lease::isHeld).isEmpty()) {
      Calls.result(unless(EtcdError.LEASE_EXIST, to.grant(MigrationLease.ID, MARK_TTL)));
      mark = Calls.result(unless(EtcdError.LEASE_NOT_FOUND, to.keep(MigrationLease.ID)));
    }
  }

  /** Lets the following revisions of the copy have times. */
  void unmark() {
    Calls.result(
        unless(EtcdError.LEASE_NOT_FOUND, to.revoke(MigrationLease.ID).thenApply(_ -> true)));
  }

  /** The leases of the clients of {@code cluster}. */
  private static List<Long> ids(Leases cluster) {
    return Calls.result(cluster.list()).stream().filter(id -> id != MigrationLease.ID).toList();
  }

  /** Renews again what was given up while the copy did not respond. Cheap enough for any loop. */
  void resume() {
    if (System.nanoTime() - resumedNanos >= RESUME_EVERY.toNanos()) {
      keep(List.copyOf(kept.keySet()));
      resumedNanos = System.nanoTime();
    }
  }

  /** The number of leases that are renewed. */
  int count() {
    return kept.size();
  }

  /**
   * Leaves those leases to their clients that have expired in {@code source}. A fenced cluster
   * cannot revoke them, and reports a negative TTL.
   */
  void abandonExpiredIn(Leases source) {
    Calls.each(kept.keySet(), id -> source.timeToLive(id, false))
        .forEach((id, info) -> {
          if (!info.exists()) {
            abandon(id);
          }
        });
  }

  private void abandon(long id) {
    Optional.ofNullable(kept.remove(id)).ifPresent(Lease::abandon);
  }

  /** Ends a lease of the copy, with its keys. */
  void revoke(long id) {
    abandon(id);
    Calls.result(to.revoke(id));
  }

  /** Makes sure that the copy has lease {@code id}, to which a key is about to be attached. */
  void require(long id) {
    if (!isKept(id)) {
      grant(Map.of(id, granted(from, List.of(id)).getOrDefault(id, ENDED_TTL)));
    }
  }

  /**
   * Makes the leases of the copy those of the source, as far as that deletes no key.
   *
   * @return the first difference that remains
   */
  Optional<String> synchronize() {
    Map<Long, Duration> source = granted(from, ids(from));
    Map<Long, Duration> copy = granted(to, ids(to));
    Set<Long> wrong = differing(source, copy);
    wrong.retainAll(copy.keySet());
    revokeUnused(wrong).forEach(copy::remove);
    Map<Long, Duration> missing = new TreeMap<>(source);
    missing.keySet().removeAll(copy.keySet());
    grant(missing);
    keep(copy.keySet());
    Map<Long, Duration> now = granted(to, ids(to));
    return differing(source, now).stream()
        .findFirst()
        .map(id ->
            "lease %016x %s in the source and %s in the copy"
                .formatted(id, shown(source, id), shown(now, id)));
  }

  /** Revokes the leases that have ended in the source, so that they do not pile up. */
  void dropEnded() {
    Set<Long> ended = new TreeSet<>(kept.keySet());
    Calls.result(from.list()).forEach(ended::remove);
    revokeUnused(ended);
  }

  /** Revokes those of {@code ids} that have no keys, and returns them. */
  private Set<Long> revokeUnused(Collection<Long> ids) {
    Map<Long, Boolean> isUsed =
        Calls.each(ids, id -> to.timeToLive(id, true).thenApply(info -> !info.keys().isEmpty()));
    isUsed.values().removeIf(used -> used);
    isUsed.keySet().forEach(this::abandon);
    return Calls.each(isUsed.keySet(), to::revoke).keySet();
  }

  private static String shown(Map<Long, Duration> leases, long id) {
    Duration ttl = leases.get(id);
    return ttl == null ? "is missing" : "has a TTL of " + ttl.toSeconds() + " s";
  }

  /** The ids of leases that are not equal. The copy may have raised a TTL to its minimum. */
  private Set<Long> differing(Map<Long, Duration> source, Map<Long, Duration> copy) {
    Set<Long> ids = new TreeSet<>(source.keySet());
    ids.addAll(copy.keySet());
    ids.removeIf(id -> source.containsKey(id) && source.get(id).equals(copy.get(id)));
    if (ids.stream().anyMatch(id -> source.containsKey(id) && copy.containsKey(id))) {
      Duration least = leastTtl();
      ids.removeIf(
          id -> least.equals(copy.get(id)) && source.getOrDefault(id, least).compareTo(least) < 0);
    }
    return ids;
  }

  private Duration leastTtl() {
    long probe = Calls.result(to.grant(Duration.ofSeconds(1)));
    Duration least = granted(to, List.of(probe)).getOrDefault(probe, Duration.ZERO);
    Calls.result(to.revoke(probe));
    return least;
  }

  /** The granted TTLs of those of {@code ids} that exist. */
  private static Map<Long, Duration> granted(Leases cluster, Collection<Long> ids) {
    Map<Long, Duration> ttls =
        Calls.each(ids, id -> cluster.timeToLive(id, false).thenApply(Leases.Info::granted));
    ttls.values().removeIf(Duration::isZero);
    return ttls;
  }

  private void grant(Map<Long, Duration> ttls) {
    Calls.each(
        ttls.keySet(),
        id -> unless(EtcdError.LEASE_EXIST, to.grant(id, ttls.getOrDefault(id, ENDED_TTL))));
    keep(ttls.keySet());
  }

  private void keep(Collection<Long> ids) {
    Calls.each(
            ids.stream().filter(id -> !isKept(id)).toList(),
            id -> unless(EtcdError.LEASE_NOT_FOUND, to.keep(id)))
        .forEach((id, lease) ->
            lease.ifPresentOrElse(found -> kept.put(id, found), () -> kept.remove(id)));
  }

  private boolean isKept(long id) {
    Lease lease = kept.get(id);
    return lease != null && lease.isHeld();
  }

  /** The result of {@code call}; empty if it is refused with {@code expected}. */
  private static <T> CompletionStage<Optional<T>> unless(
      EtcdError expected, CompletionStage<T> call) {
    return call.handle((result, failure) -> {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause == null) {
        return Optional.of(result);
      }
      if (cause instanceof ClientException.Refused refused
          && refused.error().equals(Optional.of(expected))) {
        return Optional.empty();
      }
      throw new CompletionException(cause);
    });
  }
}
