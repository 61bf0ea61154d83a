package io.quorate.tools.revert;

import io.quorate.base.LockKeys;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.blocking.BlockingClient;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The differences between two states, which it reads again each time. For one thread. */
final class RevertPlan {
  /** The most leases whose state is remembered. */
  private static final int LEASES_MAX = 10_000;

  private final Client client;
  private final KeyState past;
  private final KeyState present;
  private final boolean isExact;
  private final UnaryOperator<Step> check;
  private final Map<Long, Boolean> livingLeases = new HashMap<>();

  /** The differences, whether or not a revert may write them. */
  RevertPlan(Client client, KeyState past, KeyState present, boolean isExact) {
    this(client, past, present, isExact, step -> step);
  }

  /** The steps of {@code revert}. */
  RevertPlan(Revert revert, KeyState past, KeyState present, boolean isExact) {
    this(revert.cluster.client(), past, present, isExact, revert::checkEncryption);
  }

  private RevertPlan(
      Client client, KeyState past, KeyState present, boolean isExact, UnaryOperator<Step> check) {
    this.check = check;
    this.client = client;
    this.past = past;
    this.present = present;
    this.isExact = isExact;
  }

  /** Passes on a step for each key that differs; returns whether the past has any key. Blocks. */
  boolean forEach(List<Interval> keys, Consumer<Step> steps) {
    boolean hadKeys = false;
    for (Interval interval : keys) {
      try (Stream<KeyValue> then = past.read(interval, Range.Parts.ALL);
          Stream<KeyValue> now = present.read(interval, Range.Parts.ALL)) {
        Iterator<KeyValue> olds = then.iterator();
        hadKeys |= olds.hasNext();
        join(olds, now.iterator(), steps);
      }
    }
    return hadKeys;
  }

  private void join(Iterator<KeyValue> olds, Iterator<KeyValue> news, Consumer<Step> steps) {
    Optional<KeyValue> then = next(olds);
    Optional<KeyValue> now = next(news);
    while (then.isPresent() || now.isPresent()) {
      int order =
          then.isEmpty() ? 1 : now.isEmpty() ? -1 : then.get().key().compareTo(now.get().key());
      if (order <= 0) {
        compare(then.orElseThrow(), order == 0 ? now : Optional.empty(), steps);
      } else if (!past.isSubset()) {
        Step.Kind kind = kindOfCreated(now.orElseThrow());
        steps.accept(new Step(kind, now.orElseThrow().key(), Optional.empty(), now));
      }
      then = order <= 0 ? next(olds) : then;
      now = order >= 0 ? next(news) : now;
    }
  }

  private static Optional<KeyValue> next(Iterator<KeyValue> pairs) {
    return pairs.hasNext() ? Optional.of(pairs.next()) : Optional.empty();
  }

  private void compare(KeyValue then, Optional<KeyValue> now, Consumer<Step> steps) {
    Optional<KeyValue> same =
        now.filter(kv -> kv.version() != KeyState.LOST)
            .filter(kv -> kv.lease() == then.lease() && kv.value().equals(then.value()));
    if (then.version() == KeyState.LOST || same.isEmpty()) {
      Step step = new Step(kindOf(then, now.isPresent()), then.key(), Optional.of(then), now);
      steps.accept(check.apply(step));
    }
  }

  /** Never deletes a key that may have existed. */
  private Step.Kind kindOfCreated(KeyValue now) {
    if (!isExact) {
      return Step.Kind.CREATED;
    }
    if (LockKeys.isLockKey(now.key(), now.lease())) {
      return Step.Kind.LOCK;
    }
    return past.mayLack(now.key()) || past.lacksLeases() ? Step.Kind.LOST : Step.Kind.DELETE;
  }

  private Step.Kind kindOf(KeyValue then, boolean exists) {
    if (exists && !isExact) {
      return Step.Kind.CHANGED;
    }
    if (then.lease() != 0 && !lives(then.lease())) {
      return Step.Kind.LEASE_ENDED;
    }
    if (LockKeys.isLockKey(then.key(), then.lease())) {
      return Step.Kind.LOCK;
    }
    // A key that only seems to have been missing was deleted after the preview.
    if (then.version() == KeyState.LOST || (!exists && present.mayLack(then.key()))) {
      return Step.Kind.LOST;
    }
    return exists ? Step.Kind.OVERWRITE : Step.Kind.RESTORE;
  }

  boolean lives(long lease) {
    if (livingLeases.size() >= LEASES_MAX) {
      livingLeases.clear();
    }
    return livingLeases.computeIfAbsent(
        lease,
        id ->
            Retries.call(() -> BlockingClient.await(client.leases().timeToLive(id, false)))
                .exists());
  }
}
