package io.quorate.tools.utl.migrate;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.utl.migrate.ClusterCopy.Match;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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

  /** How long the source has for its last response. */
  private static final long LAST_CHECK_SECONDS_MAX = 30;

  private static final int KEY_BYTES_SHOWN_MAX = 200;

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
  private final Receiver receiver = new Receiver();
  private long copied;
  private Bytes lastKey = Bytes.EMPTY;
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
   * copied. Blocks. Call {@link #watchSource} afterwards.
   *
   * @return the last revision of both clusters
   */
  Match run(BooleanSupplier isLast) throws InterruptedException {
    follow(isLast, "stop all writers of the source, and press Enter");
    // An expiry after the cutover would look like the write of a client.
    new LeaseCopy(to, from).keepPresent();
    return finish();
  }

  /** Like {@link #run}, but fences the source. A failure lifts a fence that it has raised. */
  Match runFenced(BooleanSupplier isLast) throws InterruptedException {
    follow(isLast, "press Enter to fence the source against writes");
    Fence fence = new Fence(from.maintenance());
    boolean wasRaised = fence.isRaised();
    report.accept("fencing the source; \"migrate --lift-fence\" lets it accept writes again");
    try {
      fence.raise();
      Match last = finish();
      if (!fence.isRaised() || behind() > 0) {
        throw ClusterCopy.failed("somebody has lifted the fence of the source: run this again");
      }
      return last;
    } catch (RuntimeException e) {
      report.accept(
          !wasRaised && isLifted(fence)
              ? "the fence is lifted: keep the clients on the source"
              : "the source may still be fenced; see \"migrate --lift-fence\"");
      throw e;
    }
  }

  private static boolean isLifted(Fence fence) {
    try {
      fence.lift();
      return true;
    } catch (ClientException e) {
      return false;
    }
  }

  /** Catches up, and copies until {@code isLast}. */
  private void follow(BooleanSupplier isLast, String prompt) throws InterruptedException {
    long aim = begin();
    from.watch(Watch.of(Interval.all()).at(copied + 1)).subscribe(receiver);
    copyUpTo(aim);
    boolean last = isLast.getAsBoolean();
    if (!last) {
      tell(compare());
      report.accept("waiting for you: " + prompt);
    }
    while (!last) {
      copyNext();
      last = isLast.getAsBoolean();
    }
  }

  /** Copies until the source stands still for one comparison. */
  private Match finish() throws InterruptedException {
    report.accept("waiting for the last revisions of the source, and comparing both clusters");
    long toldNanos = System.nanoTime();
    while (true) {
      copyUpTo(copied + behind());
      if (behind() == 0) {
        Comparison found = compare();
        if (found.behind() == 0) {
          leases.abandon();
          return conclude(found);
        }
      } else if (System.nanoTime() - toldNanos >= reportInterval.toNanos()) {
        report.accept("waiting for the writers of the source to stop; one wrote " + shown(lastKey));
        toldNanos = System.nanoTime();
      }
    }
  }

  private void copyUpTo(long revision) throws InterruptedException {
    while (copied < revision) {
      copyNext();
    }
  }

  private void copyNext() throws InterruptedException {
    List<Change> all = nextChanges();
    if (all.isEmpty()) {
      copy.checkAt(copied);
    }
    int begin = 0;
    for (int i = 1; i <= all.size(); i++) {
      if (i == all.size() || all.get(i).revision() != all.get(begin).revision()) {
        copied = all.get(begin).revision();
        lastKey = all.get(begin).key();
        copy.apply(copied, all.subList(begin, i));
        begin = i;
        tellProgress();
      }
    }
  }

  /** Empty if the source is quiet. */
  private List<Change> nextChanges() throws InterruptedException {
    Received next = received.poll(QUIET_MILLIS, TimeUnit.MILLISECONDS);
    if (next == null) {
      return List.of();
    }
    receiver.taken();
    if (next.failure() != null) {
      throw ClusterCopy.failed(
          "the watch on the source has failed: " + next.failure().getMessage());
    }
    return next.signal() instanceof WatchSignal.Changes changes ? changes.changes() : List.of();
  }

  /**
   * Blocks until {@code isOver}. Fails as soon as a key of the source changes after the cutover, or
   * if the source does not confirm at the end that none has.
   */
  void watchSource(BooleanSupplier isOver) throws InterruptedException {
    while (!isOver.getAsBoolean()) {
      List<Change> late = nextChanges();
      if (!late.isEmpty()) {
        throw missed(late.get(0).revision(), ", beginning with " + shown(late.get(0).key()));
      }
    }
    long last;
    try {
      last =
          from.range(ClusterCopy.REVISION)
              .toCompletableFuture()
              .get(LAST_CHECK_SECONDS_MAX, TimeUnit.SECONDS)
              .revision();
    } catch (ExecutionException | TimeoutException e) {
      throw ClusterCopy.failed(
          ("the source does not respond, so a write after revision %d may be missing in the copy:"
                  + " start the source, and check its revision")
              .formatted(copied));
    }
    if (last > copied) {
      throw missed(copied + 1, "");
    }
  }

  private static CommandException missed(long revision, String detail) {
    return ClusterCopy.failed(
        ("a client still writes to the source: its changes from revision %d on are MISSING in the"
                + " copy%s; stop that client, and start over or repeat its changes there")
            .formatted(revision, detail));
  }

  private static String shown(Bytes key) {
    return GoText.quote(key.slice(0, Math.min(key.size(), KEY_BYTES_SHOWN_MAX)).toArray());
  }

  /** Checks that the copy began with a snapshot of the source; returns the source's revision. */
  private long begin() {
    report.accept("waiting for the copy at " + String.join(",", toSide.endpoints()));
    // Before the checks, which may take longer than a lease lives.
    leases.keepPresent();
    checkNoAlarm();
    report.accept("waiting for all members of both clusters, and comparing their keys");
    MigrationSide.check(fromSide, toSide);
    copied = ClusterCopy.revision(to);
    try {
      behind();
      copy.compare(copied);
    } catch (CommandException differs) {
      String remedy = ": start over, and start the copy after \"waiting for the copy\"";
      throw copy.expiry(copied).map(cause -> ClusterCopy.failed(cause + remedy)).orElse(differs);
    }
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

  private void tellProgress() {
    if (System.nanoTime() - reportedNanos >= reportInterval.toNanos()) {
      leases.dropEnded();
      report.accept("copied up to revision " + copied + ", " + behind() + " behind");
      reportedNanos = System.nanoTime();
    }
  }
}
