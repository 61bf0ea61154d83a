package io.quorate.net.tls;

import io.quorate.base.Heap;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.threads.Cores;
import io.quorate.platform.threads.Daemons;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The threads and the memory for the TLS handshakes of one kind of port. Thread-safe.
 *
 * <p>A limited number of accepted connections have a turn. The others hold only their first bytes,
 * so one that leaves meanwhile has cost no work. Signatures run on a thread for each core, apart
 * from requests. A handshake that has sent its first answer goes first, so it ends soon, however
 * many wait.
 *
 * <p>Of the others, the newest goes first. Under overload the oldest is always about to reach its
 * client's time-out, so in the order of arrival nearly all work would be lost. A deadline ends
 * those that are passed over, so that their clients dial again.
 */
public final class Handshakes {
  /** How long a thread without work stays. */
  private static final Duration IDLE_MAX = Duration.ofSeconds(1);

  /**
   * As many as the heap allows, at up to 64 KiB each, since a client that stalls keeps its turn for
   * seconds without using a thread.
   */
  private static final int TURNS_MAX = (int) (Heap.share(32, Heap.MAX_BYTES) / (64 << 10));

  /** Enough for 4,000 clients that offer a post-quantum key. */
  private static final long WAITING_BYTES_MAX = Heap.scaled(8L << 20);

  /** How much longer than its time-out a handshake may take, for turns and threads. */
  private static final Duration QUEUED_MAX = Duration.ofMinutes(1);

  /** The handshakes with clients, with the time-out of etcd. */
  public static final Handshakes CLIENT = of("client", Duration.ofSeconds(10));

  /**
   * The handshakes between members, which never wait for those of clients. The first ones of a JVM
   * take seconds of CPU time, of which a member may have little.
   */
  public static final Handshakes PEER = of("peer", Duration.ofMinutes(1));

  private final Executor threads;
  private final Duration timeout;
  private final Duration deadline;
  private final int turnsMax;
  private final long waitingBytesMax;
  private final AtomicLong sequence = new AtomicLong();
  private final Set<Handshake> running = new HashSet<>();
  private final NavigableSet<Handshake> waiting =
      new TreeSet<>(Comparator.comparingLong(handshake -> handshake.arrival));
  private final LongAdder abandoned = new LongAdder();
  private long waitingBytes;

  /**
   * @param threads runs tasks that are {@link Comparable}; each handshake has at most one there
   * @param timeout how long a handshake may wait for the remote side
   */
  Handshakes(
      Executor threads, Duration timeout, Duration deadline, int turnsMax, long waitingBytesMax) {
    this.threads = threads;
    this.timeout = timeout;
    this.deadline = deadline;
    this.turnsMax = turnsMax;
    this.waitingBytesMax = waitingBytesMax;
  }

  private static Handshakes of(String name, Duration timeout) {
    int cores = Cores.OF_PROCESS.count();
    return new Handshakes(
        threads(name, cores), timeout, timeout.plus(QUEUED_MAX), TURNS_MAX, WAITING_BYTES_MAX);
  }

  static Executor threads(String name, int count) {
    return Daemons.pool(name + "-handshakes", count, IDLE_MAX, new PriorityBlockingQueue<>());
  }

  /** How long a handshake may wait for the remote side. */
  Duration timeout() {
    return timeout;
  }

  /** How long a handshake may take in all. */
  Duration deadline() {
    return deadline;
  }

  /** How many connections wait for a turn. */
  synchronized int waiting() {
    return waiting.size();
  }

  /** Writes how many handshakes the remote side has given up. */
  public void writeTo(MetricsText page) {
    page.counter(
        "quorate_tls_handshakes_abandoned_total",
        "TLS handshakes whose client closed the connection first.",
        abandoned.sum());
  }

  private record Task(long order, Runnable work) implements Runnable, Comparable<Task> {
    @Override
    public void run() {
      work.run();
    }

    @Override
    public int compareTo(Task other) {
      return Long.compare(order, other.order);
    }
  }

  /** The handshake of one connection. */
  final class Handshake {
    private final long arrival = sequence.incrementAndGet();
    private final Runnable onTurn;
    private long bytes;

    /**
     * @param onTurn runs when the handshake may begin, and must not block
     */
    Handshake(Runnable onTurn) {
      this.onTurn = onTurn;
    }

    /**
     * Holds {@code received} more bytes until its turn, for which it asks once {@code hasHello}.
     * Returns false if those without a turn hold too much.
     */
    boolean await(int received, boolean hasHello) {
      synchronized (Handshakes.this) {
        if (!running.contains(this)) {
          bytes += received;
          waitingBytes += received;
          if (hasHello) {
            waiting.add(this);
            grantTurn();
          }
        }
        return running.contains(this) || waitingBytes <= waitingBytesMax;
      }
    }

    /** Whether it has a turn for which another one waits. */
    boolean delaysOthers() {
      synchronized (Handshakes.this) {
        return running.contains(this) && !waiting.isEmpty();
      }
    }

    /** Runs {@code work} on another thread. */
    void execute(boolean hasAnswered, Runnable work) {
      threads.execute(new Task(hasAnswered ? Long.MIN_VALUE + arrival : -arrival, work));
    }

    /** The remote side has closed the connection before the end. */
    void countAbandoned() {
      abandoned.increment();
    }

    /** Gives up its turn or its place, if it has one. */
    void end() {
      synchronized (Handshakes.this) {
        stopWaiting();
        running.remove(this);
        grantTurn();
      }
    }

    private void stopWaiting() {
      waiting.remove(this);
      waitingBytes -= bytes;
      bytes = 0;
    }
  }

  private void grantTurn() {
    if (running.size() < turnsMax && !waiting.isEmpty()) {
      Handshake next = waiting.last();
      next.stopWaiting();
      running.add(next);
      next.onTurn.run();
    }
  }
}
