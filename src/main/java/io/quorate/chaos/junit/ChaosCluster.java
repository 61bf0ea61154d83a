package io.quorate.chaos.junit;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.junit.spi.Harness;
import io.quorate.platform.isolation.Isolation;
import io.quorate.platform.threads.Daemons;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The cluster and the nemesis of one test. Call {@link #start}, {@link #begin}, {@link #rest} and
 * {@link #close} in this order, from one thread; {@link #close} may follow any of them.
 */
final class ChaosCluster implements Chaos, AutoCloseable {
  private static final String FACTORY = "io.quorate.chaos.junit.runtime.LocalHarness$Entry";

  private static final String NO_CALL =
      "the cluster saw no call of the application, which must connect to Chaos.endpoints()";

  /** Local time, as in most logs of applications. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneId.systemDefault());

  /**
   * The longest time until a fault has ended. It includes the start of members and the recovery.
   */
  private static final Duration RECOVERY_WITHIN = Duration.ofMinutes(5);

  /** The longest time from the interrupt of a thread to its end. */
  private static final Duration CLOSE_WITHIN = Duration.ofSeconds(30);

  private final long seed;
  private final Harness harness;
  private final List<String> endpoints;
  private final Thread thread = Daemons.named("chaos-faults").newThread(this::injectFaults);
  private final List<Fact.Fault> done = new ArrayList<>();
  private @Nullable ChaosException failure;

  private boolean isAtRest;
  private volatile @Nullable String keptFor;
  private boolean isClosed;

  /** Creates a cluster without starting its members. */
  ChaosCluster(Harness.Settings settings) {
    this.seed = settings.seed();
    try {
      this.harness =
          Isolation.newInstance(Harness.Factory.class, FACTORY).create(settings, this::onFault);
    } catch (IOException e) {
      throw new ChaosException(String.valueOf(e.getMessage()), e);
    }
    this.endpoints = harness.endpoints();
  }

  long seed() {
    return seed;
  }

  /** Starts the members and waits until the cluster is healthy. */
  void start() {
    try {
      harness.start();
    } catch (IOException e) {
      throw fail(String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw fail("interrupted while the members started", e);
    }
  }

  /** Starts the faults. */
  void begin() {
    thread.start();
  }

  private void injectFaults() {
    try {
      harness.injectFaults();
    } catch (IOException e) {
      fail(e.getMessage() + (harness.hasSeenCall() ? "" : "; " + NO_CALL), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      fail("the harness failed: " + e, e);
    }
  }

  private void onFault(
      long begin, long end, String kind, List<String> targets, boolean isProven, String evidence) {
    change(() -> done.add(new Fact.Fault(new Span(begin, end), kind, targets, isProven, evidence)));
  }

  /** Records the first failure, which makes the test inconclusive. */
  private ChaosException fail(String what, @Nullable Throwable cause) {
    ChaosException exception = new ChaosException(what + seedAndLogs(), cause);
    keep(what);
    change(() -> failure = failure == null ? exception : failure);
    return exception;
  }

  private synchronized void change(Runnable what) {
    what.run();
    notifyAll();
  }

  /** Returns the end of each error message. */
  private String seedAndLogs() {
    return "; seed " + seed + ", logs and " + Harness.REPORT + " in " + harness.folder();
  }

  @Override
  public List<String> endpoints() {
    return endpoints;
  }

  @Override
  public List<String> endpoints(String instance) {
    if (instance.isBlank() || instance.equals("client")) {
      throw new IllegalArgumentException("an instance needs a name other than \"client\"");
    }
    try {
      return harness.endpoints(instance);
    } catch (IOException e) {
      throw fail(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void event(String instance, String text) {
    harness.event(Objects.requireNonNull(instance), Objects.requireNonNull(text));
  }

  @Override
  public List<Fact.Fault> done() {
    throwFailure();
    return faults();
  }

  private synchronized List<Fact.Fault> faults() {
    return List.copyOf(done);
  }

  /** Returns the number of faults that took effect. */
  long proven() {
    return faults().stream().filter(Fact.Fault::isProven).count();
  }

  @Override
  public synchronized void awaitFaults(int count, Duration within) throws InterruptedException {
    long deadline = System.nanoTime() + within.toNanos();
    while (proven() < count) {
      throwFailure();
      long left = deadline - System.nanoTime();
      if (left <= 0 || !thread.isAlive()) {
        throw new ChaosException(
            "%d faults took effect, not %d within %d s:%s%s"
                .formatted(proven(), count, within.toSeconds(), faultSummary(), seedAndLogs()),
            null);
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  private synchronized void throwFailure() {
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void rest() throws InterruptedException {
    throwFailure();
    if (isAtRest) {
      return;
    }
    harness.stopFaults();
    thread.join(RECOVERY_WITHIN.toMillis());
    throwFailure();
    if (thread.isAlive()) {
      throw fail("a fault did not end within " + RECOVERY_WITHIN.toMinutes() + " min", null);
    }
    try {
      harness.awaitRecovery();
    } catch (IOException e) {
      throw fail(String.valueOf(e.getMessage()), e);
    }
    isAtRest = true;
  }

  /**
   * Checks that the test has proved something. Call it after {@link #rest}.
   *
   * @throws ChaosException if no fault took effect, or the application did not use the cluster
   */
  void checkConclusive() {
    if (proven() == 0) {
      throw new ChaosException(
          "no fault took effect while the test ran, see Chaos.awaitFaults:"
              + faultSummary()
              + seedAndLogs(),
          null);
    }
    if (!harness.hasSeenCall()) {
      throw new ChaosException(NO_CALL + seedAndLogs(), null);
    }
  }

  /** Returns a summary of the faults, to be added to the failure of a test at {@code time}. */
  ChaosException note(Instant time) {
    return ChaosException.note(
        "under faults:"
            + faultSummary()
            + "\n  "
            + TIME.format(time)
            + " the test failed"
            + (harness.hasSeenCall() ? "" : "; " + NO_CALL)
            + seedAndLogs());
  }

  /** Returns a line for each fault, to follow a colon. */
  private String faultSummary() {
    Instant epoch = harness.epoch();
    List<String> lines = faults().stream().map(fault -> line(fault, epoch)).toList();
    return lines.isEmpty() ? " no fault has ended" : String.join("", lines);
  }

  private static String line(Fact.Fault fault, Instant epoch) {
    return "\n  %s to %s %s of %s (%s%s)"
        .formatted(
            TIME.format(epoch.plusNanos(fault.at())),
            TIME.format(epoch.plusNanos(fault.span().end())),
            fault.kind(),
            String.join(", ", fault.targets()),
            fault.isProven() ? "" : "not proven: ",
            fault.evidence());
  }

  /** Makes {@link #close} keep the folder, with a report of {@code why}. */
  void keep(String why) {
    keptFor = why;
  }

  /** Stops everything and deletes the folder. Idempotent. */
  @Override
  public void close() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    harness.stopFaults();
    thread.interrupt();
    try {
      thread.join(CLOSE_WITHIN.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    harness.close(Optional.ofNullable(keptFor));
  }
}
