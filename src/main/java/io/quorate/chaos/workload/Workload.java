package io.quorate.chaos.workload;

import com.google.errorprone.annotations.Immutable;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * The behaviour of one client. Not thread-safe.
 *
 * <p>Each write has a unique value, so an observed value identifies its writer.
 */
public interface Workload extends AutoCloseable {
  /** Executes one step, whatever its result. Ends within some seconds. */
  void step() throws InterruptedException;

  /** Gives up leases and locks. Waits only for what the checkers still need to see. */
  @Override
  default void close() {}

  /** Creates the workload of a client. */
  @Immutable
  interface Factory {
    /** Creates the workload of {@code client} with its own random generator. */
    Workload of(RecordingClient client, RandomGenerator random);
  }

  /** All workloads. */
  enum Kind {
    /** Registers with read, write, remove and compare-and-swap. */
    REGISTER(RegisterWorkload::new),
    /** Additions to a growing set, and scans of it. */
    SET(SetWorkload::new),
    /** Transactions that read lists and append to some of them. */
    APPEND(AppendWorkload::new),
    /** Objects as kube-apiserver accesses them. */
    KUBERNETES(KubernetesWorkload::new),
    /** Keys with leases. */
    LEASE(LeaseWorkload::new),
    /** Locks, and writes guarded by fencing tokens. */
    LOCK(LockWorkload::mutex),
    /** The same with the permits of a semaphore, about whose number some clients disagree. */
    SEMAPHORE(LockWorkload::semaphore),
    /** The same with both sides of a read-write lock. */
    RWLOCK(LockWorkload::readWrite),
    /** Candidates that come back by themselves, and writes of their leader. */
    LATCH(LatchWorkload::new),
    /** Keys that come back by themselves. */
    REGISTRATION(RegistrationWorkload::new),
    /** Increments of one counter. */
    COUNTER((client, _) -> new CounterWorkload(client)),
    /** Jobs that are offered, taken, and acknowledged or released. */
    QUEUE(QueueWorkload::new);

    private final Factory factory;

    Kind(Factory factory) {
      this.factory = factory;
    }

    /** Returns its name in options and client names. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Creates the workload of a client. */
    public Workload of(RecordingClient client, RandomGenerator random) {
      return factory.of(client, random);
    }
  }
}
