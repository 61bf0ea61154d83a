package io.quorate.tools.utl.migrate;

import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.tools.utl.migrate.ClusterCopy.Match;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies what clients write to one cluster to another one, which began with its snapshot.
 *
 * <p>It says "equal" only if keys, leases, users and roles are, if the copy has no alarm, and if
 * both clusters are still at the compared revision afterwards.
 */
final class Migration {
  /** The most signals of the watch that wait to be copied. */
  private static final int SIGNALS_MAX = 16;

  /** How long to wait for a change before the source is asked for its revision. */
  private static final long QUIET_MILLIS = 200;

  /** A signal of the watch, or its end. */
  private record Received(@Nullable WatchSignal signal, @Nullable Throwable failure) {}

  /**
   * The outcome of a comparison in which the keys were equal.
   *
   * @param behind how many revisions the source was ahead afterwards
   * @param difference how leases, users or roles differ
   */
  private record Comparison(Match keys, long behind, Optional<String> difference) {}

  private final MigrationSide fromSide;
  private final MigrationSide toSide;
  private final Client from;
  private final Client to;
  private final LeaseCopy leases;
  private final ClusterCopy copy;
  private final Duration reportInterval;
  private final Consumer<String> report;
  private final BlockingQueue<Received> received = new ArrayBlockingQueue<>(SIGNALS_MAX + 1);
  private long copied;
  private long reportedNanos = System.nanoTime();

  /**
   * @param reportInterval how often the progress is told
   * @param report receives lines for the user
   */
  Migration(
      MigrationSide fromSide,
      MigrationSide toSide,
      Duration reportInterval,
      Consumer<String> report) {
    this.fromSide = fromSide;
    this.toSide = toSide;
    this.from = fromSide.client();
    this.to = toSide.client();
    this.leases = new LeaseCopy(from, to);
    this.copy = new ClusterCopy(from, to, leases);
    this.reportInterval = reportInterval;
    this.report = report;
  }

  /** Passes signals on, and requests as many as there is room for. */
  private final class Receiver implements Subscriber<WatchSignal> {
    private @Nullable Subscription subscription;

    @Override
    public void onSubscribe(Subscription given) {
      subscription = given;
      given.request(SIGNALS_MAX);
    }

    @Override
    public void onNext(WatchSignal signal) {
      received.add(new Received(signal, null));
    }

    @Override
    public void onError(Throwable failure) {
      received.add(new Received(null, failure));
    }

    @Override
    public void onComplete() {
      received.add(new Received(null, new IllegalStateException("the watch has ended")));
    }

    void taken() {
      Subscription active = subscription;
      if (active != null) {
        active.request(1);
      }
    }
  }

  /**
   * Copies until {@code isLast} says that nobody writes to the source any more, and everything is
   * copied. Blocks.
   *
   * @return the last revision of both clusters
   */
  Match run(BooleanSupplier isLast) throws InterruptedException {
    long aim = begin();
    boolean caughtUp = false;
    Receiver receiver = new Receiver();
    from.watch(Watch.of(Interval.all()).at(copied + 1)).subscribe(receiver);
    while (true) {
      Received next = received.poll(QUIET_MILLIS, TimeUnit.MILLISECONDS);
      if (next == null) {
        copy.checkAt(copied);
      } else {
        receiver.taken();
        take(next);
      }
      if (copied < aim) {
        continue;
      }
      // Asked before the revision is read, so that the last write is not missed.
      boolean last = isLast.getAsBoolean();
      aim = copied + behind();
      if (!caughtUp || (last && copied == aim)) {
        caughtUp = true;
        Comparison found = compare();
        if (last && found.behind() == 0) {
          return conclude(found);
        }
        tell(found);
      }
    }
  }

  /** Checks that the copy began with a snapshot of the source; returns the source's revision. */
  private long begin() {
    // Before the checks, which may take longer than a lease lives.
    leases.keepPresent();
    checkNoAlarm();
    MigrationSide.check(fromSide, toSide, report);
    copied = ClusterCopy.revision(to);
    behind();
    copy.compare(copied);
    long behind = behind();
    report.accept("copying from revision " + copied + ", " + behind + " behind");
    return copied + behind;
  }

  private void checkNoAlarm() {
    Optional<String> alarm = copy.alarm();
    if (alarm.isPresent()) {
      throw ClusterCopy.failed(alarm.get());
    }
  }

  /** How many revisions the source is ahead now. */
  private long behind() {
    long source = ClusterCopy.revision(from);
    if (copied > source) {
      throw ClusterCopy.failed(
          "the copy is at revision %d, ahead of the source at %d".formatted(copied, source));
    }
    return source - copied;
  }

  private Comparison compare() {
    Match keys = copy.compare(copied);
    checkNoAlarm();
    Optional<String> ofLeases = leases.synchronize();
    Optional<String> ofAccounts =
        Accounts.of(from.auth())
            .differenceOf(Accounts.of(to.auth()))
            .map(
                what ->
                    what
                        + ": make the same changes in the copy, or start over with a new snapshot");
    copy.checkAt(copied);
    long behind = behind();
    // A lease that has ended in the source stays until the deletion of its keys is copied.
    return new Comparison(keys, behind, behind > 0 ? ofAccounts : ofAccounts.or(() -> ofLeases));
  }

  private static Match conclude(Comparison found) {
    if (found.difference().isPresent()) {
      throw ClusterCopy.failed("the clusters differ: " + found.difference().get());
    }
    return found.keys();
  }

  private void tell(Comparison found) {
    String at = found.keys().toString();
    report.accept(
        found.behind() == 0 && found.difference().isEmpty()
            ? "equal at " + at
            : "keys verified up to " + at + ", " + found.behind() + " behind");
    found.difference().ifPresent(what -> report.accept("Warning: " + what));
  }

  private void take(Received next) {
    if (next.failure() != null) {
      throw ClusterCopy.failed(
          "the watch on the source has failed: " + next.failure().getMessage());
    }
    if (next.signal() instanceof WatchSignal.Changes changes) {
      List<Change> all = changes.changes();
      int begin = 0;
      for (int i = 1; i <= all.size(); i++) {
        if (i == all.size() || all.get(i).revision() != all.get(begin).revision()) {
          copied = all.get(begin).revision();
          copy.apply(copied, all.subList(begin, i));
          begin = i;
          tellProgress();
        }
      }
    }
  }

  private void tellProgress() {
    if (System.nanoTime() - reportedNanos >= reportInterval.toNanos()) {
      leases.dropEnded();
      report.accept("copied up to revision " + copied + ", " + behind() + " behind");
      reportedNanos = System.nanoTime();
    }
  }
}
