package io.quorate.chaos.junit;

import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.chaos.nemesis.LocalFaultTarget;
import io.quorate.chaos.nemesis.Nemesis;
import io.quorate.chaos.nemesis.Schedule;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.chaos.workload.RecordingClient;
import io.quorate.client.Client;
import io.quorate.platform.files.FileTrees;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster and the nemesis of one test. Call {@link #start}, {@link #begin}, {@link #rest} and
 * {@link #close} in this order, from one thread; {@link #close} may follow any of them.
 */
final class ChaosCluster implements Chaos, AutoCloseable {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The longest time until a fault has ended. It includes the start of members and the recovery.
   */
  private static final Duration RECOVERY_WITHIN = Duration.ofMinutes(5);

  /** The longest time from the interrupt of a thread to its end. */
  private static final Duration CLOSE_WITHIN = Duration.ofSeconds(30);

  private final ChaosPlan plan;
  private final Path folder;
  private final LocalCluster cluster;
  private final List<String> endpoints;
  private final HistoryRecorder recorder;
  private final Client client;
  private final WriteProbe probe;
  private final Nemesis nemesis;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Thread thread = new Thread(this::injectFaults, "chaos-faults");

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final List<Fact.Fault> done = new ArrayList<>();
  private @Nullable ChaosException failure;

  private boolean isAtRest;
  private boolean isKept;
  private boolean isClosed;

  private ChaosCluster(
      ChaosPlan plan, Path folder, LocalCluster cluster, HistoryFile file, Consumer<String> log) {
    this.plan = plan;
    this.folder = folder;
    this.cluster = cluster;
    this.endpoints = cluster.endpoints();
    this.recorder = new HistoryRecorder(file, this::onFact);
    this.client =
        Client.at(endpoints)
            .withoutMemberSync()
            .withoutConnectionLog()
            .callTimeout(CALL_TIMEOUT)
            .attemptTimeout(ATTEMPT_TIMEOUT)
            .open();
    this.probe = new WriteProbe(new RecordingClient("probe-0", "", client, recorder));
    this.nemesis =
        new Nemesis(
            new LocalFaultTarget(cluster), client, Optional.empty(), recorder, stopped, log);
    thread.setDaemon(true);
  }

  /**
   * Creates a cluster without starting its members.
   *
   * @param folder an empty folder for all files
   * @param log gets a line for each fault
   */
  static ChaosCluster create(ChaosPlan plan, Path folder, Consumer<String> log) throws IOException {
    LocalCluster cluster = LocalCluster.create(folder.resolve("members"), plan.setup());
    try {
      HistoryFile file = HistoryFile.create(folder.resolve("history.jsonl"));
      return new ChaosCluster(plan, folder, cluster, file, log);
    } catch (IOException e) {
      cluster.close();
      throw e;
    }
  }

  /** Starts the members and waits until the cluster is healthy. */
  void start() throws InterruptedException {
    try {
      cluster.startAll();
      probe.begin();
      nemesis.awaitHealthy("the start");
    } catch (IOException | Nemesis.RecoveryException e) {
      throw fail(String.valueOf(e.getMessage()), e);
    }
  }

  /** Starts the faults. */
  void begin() {
    thread.start();
  }

  private void injectFaults() {
    Schedule schedule = new Schedule(plan.kinds(), plan.seed());
    try {
      while (stopped.getCount() > 0) {
        nemesis.inject(schedule.next());
      }
    } catch (Nemesis.RecoveryException e) {
      fail(String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      fail("the harness failed: " + e, e);
    }
  }

  /** Called by the recorder on any thread. */
  private void onFact(Fact fact) {
    if (fact instanceof Fact.Fault fault) {
      change(() -> done.add(fault));
    }
  }

  /** Records the first failure, which makes the test inconclusive. */
  private ChaosException fail(String what, @Nullable Throwable cause) {
    ChaosException exception = new ChaosException(what + seedAndLogs(), cause);
    change(() -> failure = failure == null ? exception : failure);
    return exception;
  }

  private void change(Runnable what) {
    lock.lock();
    try {
      what.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the end of each error message. */
  private String seedAndLogs() {
    return "; seed " + plan.seed() + ", logs in " + folder;
  }

  @Override
  public List<String> endpoints() {
    return endpoints;
  }

  @Override
  public List<Fact.Fault> done() {
    lock.lock();
    try {
      return List.copyOf(done);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of faults that took effect. */
  long proven() {
    return done().stream().filter(Fact.Fault::isProven).count();
  }

  @Override
  public void awaitFaults(int count, Duration within) throws InterruptedException {
    long deadline = System.nanoTime() + within.toNanos();
    lock.lock();
    try {
      while (proven() < count) {
        throwFailure();
        long left = deadline - System.nanoTime();
        if (left <= 0 || !thread.isAlive()) {
          throw new ChaosException(
              "%d faults took effect, not %d within %d s: %s%s"
                  .formatted(proven(), count, within.toSeconds(), faultSummary(), seedAndLogs()),
              null);
        }
        changed.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  private void throwFailure() {
    lock.lock();
    try {
      if (failure != null) {
        throw failure;
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void rest() throws InterruptedException {
    throwFailure();
    if (isAtRest) {
      return;
    }
    stopped.countDown();
    thread.join(RECOVERY_WITHIN.toMillis());
    throwFailure();
    if (thread.isAlive()) {
      throw fail("a fault did not end within " + RECOVERY_WITHIN.toMinutes() + " min", null);
    }
    try {
      nemesis.awaitHealthy("all faults");
    } catch (Nemesis.RecoveryException e) {
      throw fail(String.valueOf(e.getMessage()), e);
    }
    probe.close();
    isAtRest = true;
  }

  /**
   * Checks that a fault took effect. Call it after {@link #rest}.
   *
   * @throws ChaosException if none did
   */
  void checkFaults() {
    if (proven() == 0) {
      throw new ChaosException(
          "no fault took effect while the test ran, see Chaos.awaitFaults: "
              + faultSummary()
              + seedAndLogs(),
          null);
    }
  }

  /** Returns a summary of the faults, to be added to the failure of a test. */
  ChaosException note() {
    return ChaosException.note("under faults: " + faultSummary() + seedAndLogs());
  }

  private String faultSummary() {
    List<String> each =
        done().stream()
            .map(
                fault ->
                    "%s of %s (%s%s)"
                        .formatted(
                            fault.kind(),
                            String.join(", ", fault.targets()),
                            fault.isProven() ? "" : "not proven: ",
                            fault.evidence()))
            .toList();
    return each.isEmpty() ? "no fault has ended" : String.join("; ", each);
  }

  /** Keeps the folder on {@link #close}. */
  void keep() {
    isKept = true;
  }

  /** Stops everything and deletes the folder. Idempotent. */
  @Override
  public void close() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    stopped.countDown();
    thread.interrupt();
    try {
      thread.join(CLOSE_WITHIN.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    nemesis.close();
    probe.close();
    client.close();
    recorder.close();
    cluster.close();
    if (!isKept) {
      FileTrees.delete(folder);
    }
  }
}
