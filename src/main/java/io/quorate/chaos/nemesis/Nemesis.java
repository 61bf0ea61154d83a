package io.quorate.chaos.nemesis;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.client.Client;
import io.quorate.client.wire.ChannelSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Injects faults one after the other. After each fault it waits until the cluster is healthy: every
 * member runs, all follow the same leader, and a write was answered. Not thread-safe.
 */
public final class Nemesis implements AutoCloseable {
  /** How long a cluster may take to recover after a fault has ended. */
  public static final Duration HEALTHY_WITHIN = Duration.ofSeconds(90);

  /** Longer than a member abstains after a transfer, and a leader then backs off. */
  private static final Duration PREFERRED_WITHIN = Duration.ofMinutes(8);

  private final FaultContext context;
  private final Consumer<String> log;

  /** The cluster did not recover from a fault, or the fault could not be ended. */
  public static final class RecoveryException extends Exception {
    private static final long serialVersionUID = 1;

    RecoveryException(String message, Throwable cause) {
      super(message, cause);
    }

    RecoveryException(String message) {
      super(message);
    }
  }

  /**
   * Creates a nemesis for a running cluster.
   *
   * @param client a client of all members
   * @param login the user that the nemesis logs in as, if logins are on
   * @param log gets a line for each fault
   */
  public Nemesis(
      FaultTarget target,
      Client client,
      Optional<ChannelSettings.Credentials> login,
      HistoryRecorder recorder,
      CountDownLatch stopped,
      Consumer<String> log) {
    this.context =
        new FaultContext(
            target,
            new LeaderMonitor(target::members, login, recorder),
            client,
            login,
            recorder,
            stopped);
    this.log = log;
  }

  /**
   * Waits for the pause before a fault, injects the fault, and waits until the cluster is healthy.
   * If the run is stopped, it only ends the fault.
   *
   * @return whether the fault took effect
   */
  public boolean inject(Schedule.ScheduledFault scheduled)
      throws RecoveryException, InterruptedException {
    context.sleep(scheduled.pause());
    if (context.stopped().getCount() == 0) {
      return false;
    }
    long begin = context.recorder().now();
    List<String> targets = List.of();
    FaultInjector.Evidence evidence = FaultInjector.Evidence.of(false, "it did not complete");
    try {
      FaultInjector fault = context.target().injector(scheduled.kind());
      FaultInjector.ActiveFault working =
          fault.inject(context, scheduled.random(), scheduled.duration());
      targets = working.targets();
      log.accept(scheduled.kind().says() + ": " + String.join(", ", targets));
      context.sleep(scheduled.duration());
      evidence = working.recovery().recover();
    } catch (IOException e) {
      throw new RecoveryException(
          scheduled.kind().label() + " of " + targets + ": " + e.getMessage(), e);
    } finally {
      // Even after a failure, or the checkers would take this for a time without faults.
      long end = context.recorder().now();
      context
          .recorder()
          .record(
              new Fact.Fault(
                  new Span(begin, end),
                  scheduled.kind().label(),
                  targets,
                  evidence.isProven(),
                  evidence.what()));
    }
    if (context.stopped().getCount() > 0) {
      awaitHealthy(scheduled.kind().label() + " of " + targets);
    }
    return evidence.isProven();
  }

  /** Waits until the cluster is healthy. */
  public void awaitHealthy(String after) throws RecoveryException, InterruptedException {
    long now = context.recorder().now();
    long index = context.leaders().newestIndex();
    List<String> names = context.names();
    Set<String> replicas = context.target().replicas();
    AtomicBoolean lacksLogin = new AtomicBoolean();
    boolean isWell =
        context.await(
            HEALTHY_WITHIN,
            () -> {
              lacksLogin.set(context.leaders().lacksLogin());
              return lacksLogin.get()
                  || (context.leaders().areHealthy(names, replicas, index)
                      && context.recorder().lastWrite() > now);
            });
    if (lacksLogin.get()) {
      throw new RecoveryException("authentication is enabled, but the harness has no user");
    }
    if (!isWell) {
      boolean areWell = context.leaders().areHealthy(names, replicas, index);
      throw new RecoveryException(
          "the cluster is not healthy "
              + HEALTHY_WITHIN.toSeconds()
              + " s after "
              + after
              + (areWell ? ": no write is answered" : ": not all members follow a leader"));
    }
  }

  /** Waits until one of the members with the highest priority leads, or the run is stopped. */
  public void awaitLeaderAmong(Set<String> preferred)
      throws RecoveryException, InterruptedException {
    if (!context.await(
        PREFERRED_WITHIN,
        () ->
            context.stopped().getCount() == 0
                || context.leaders().leader().filter(preferred::contains).isPresent())) {
      throw new RecoveryException(
          "no preferred member leads " + PREFERRED_WITHIN.toSeconds() + " s after the last fault");
    }
  }

  @Override
  public void close() {
    context.leaders().close();
  }
}
