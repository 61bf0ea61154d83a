package io.quorate.net.http;

import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The HTTP connections of all ports of a member, as holders of its heap. The account refuses those
 * that hold much; this class takes memory back from those that do not release it. Thread-safe.
 */
public final class ClientConnections {
  /** How often {@link #sweep} is to be called. */
  public static final Duration SWEEP = Duration.ofSeconds(1);

  /**
   * How many connections stay open although the account has no room for them, so that health checks
   * and operators still get in. A further one closes the oldest.
   */
  static final int OVER_BUDGET_MAX = 32;

  /** Refusals are logged again after this many sweeps. */
  private static final int QUIET_SWEEPS = 60;

  private static final Logger LOG = FieldLogger.of(ClientConnections.class);

  private record Ranked(ConnectionMemory connection, long bytes) {}

  private final HeapAccount account;
  private final Set<ConnectionMemory> connections = ConcurrentHashMap.newKeySet();
  private final Map<ConnectionMemory, Integer> overBudget = new LinkedHashMap<>();
  private volatile boolean isPaused;

  // Used by the sweep.
  private long loggedRefusals;
  private int quietSweeps;

  /** Connections that are charged to {@code account}. */
  public ClientConnections(HeapAccount account) {
    this.account = account;
  }

  /**
   * Registers a connection that was accepted.
   *
   * @param abort closes the connection immediately; thread-safe
   */
  ConnectionMemory open(String remote, Runnable abort) {
    ConnectionMemory connection = new ConnectionMemory(account, remote, abort);
    connections.add(connection);
    return connection;
  }

  /** Reserves the {@code bytes} of an idle connection, or else admits it over budget. */
  void admit(ConnectionMemory connection, int bytes) {
    if (connection.admit(bytes)) {
      return;
    }
    synchronized (overBudget) {
      overBudget.put(connection, bytes);
      if (overBudget.size() > OVER_BUDGET_MAX) {
        ConnectionMemory oldest = overBudget.keySet().iterator().next();
        overBudget.remove(oldest);
        oldest.abort();
      }
    }
  }

  /** Removes a closed connection. */
  void close(ConnectionMemory connection) {
    synchronized (overBudget) {
      overBudget.remove(connection);
    }
    connections.remove(connection);
    connection.close();
  }

  /** Closes the connections that keep others from their share. For one thread at a time. */
  public void sweep() {
    account.refresh();
    synchronized (overBudget) {
      overBudget.entrySet().removeIf(entry -> entry.getKey().admitLater(entry.getValue()));
    }
    connections.forEach(ConnectionMemory::sweep);
    logRefusals();
    if (account.pollShortage()) {
      closeStalled();
    }
    if (connections.stream().anyMatch(each -> account.isEvictable(each.holder()))) {
      closeLargestWatchers();
    }
  }

  private void closeStalled() {
    List<Ranked> stalled = ranked(ConnectionMemory::stalledBytes);
    List<Ranked> closed = close(stalled, sum(stalled) - account.stalledBytesMax());
    if (!closed.isEmpty()) {
      describe(LOG.atWarn(), closed)
          .log("closed connections that neither send their requests nor read their responses");
    }
  }

  private void closeLargestWatchers() {
    List<Ranked> closed =
        close(
            ranked(each -> each.holder().longLivedBytes()),
            Math.max(1, account.longLivedExcessBytes()));
    if (!closed.isEmpty()) {
      describe(LOG.atWarn(), closed)
          .log("closed the connections with the most watches to make room for others");
    }
  }

  private static LoggingEventBuilder describe(LoggingEventBuilder line, List<Ranked> closed) {
    return line.addKeyValue("count", closed.size())
        .addKeyValue("bytes", sum(closed))
        .addKeyValue("largest-client", closed.get(0).connection.remote());
  }

  private void logRefusals() {
    quietSweeps = Math.max(0, quietSweeps - 1);
    long refusals = Arrays.stream(HeapUse.values()).mapToLong(account::refusals).sum();
    if (refusals == loggedRefusals || quietSweeps > 0) {
      return;
    }
    List<Ranked> largest =
        ranked(each -> each.holder().longLivedBytes() + each.holder().transientBytes());
    LOG.atWarn()
        .addKeyValue("count", refusals - loggedRefusals)
        .addKeyValue("largest-client", largest.isEmpty() ? "" : largest.get(0).connection.remote())
        .addKeyValue("largest-client-bytes", largest.isEmpty() ? 0 : largest.get(0).bytes)
        .log("refused requests for lack of memory");
    loggedRefusals = refusals;
    quietSweeps = QUIET_SWEEPS;
  }

  /** Stops or resumes reading from all clients but those that have sent next to nothing. */
  public void pauseReading(boolean paused) {
    isPaused = paused;
  }

  boolean mayRead(ConnectionMemory connection) {
    return !isPaused || connection.isProbe();
  }

  /**
   * Closes the connections that have recently sent most, and half of all bytes together.
   *
   * @return their addresses, the largest sender first
   */
  public List<String> closeLargestSenders() {
    List<Ranked> senders = ranked(ConnectionMemory::recentBytes);
    return close(senders, sum(senders) / 2).stream().map(each -> each.connection.remote()).toList();
  }

  /** The connections that have any {@code bytes}, the largest first. */
  private List<Ranked> ranked(ToLongFunction<ConnectionMemory> bytes) {
    return connections.stream()
        .map(each -> new Ranked(each, bytes.applyAsLong(each)))
        .filter(each -> each.bytes > 0)
        .sorted(Comparator.comparingLong(Ranked::bytes).reversed())
        .toList();
  }

  private static long sum(List<Ranked> ranked) {
    return ranked.stream().mapToLong(Ranked::bytes).sum();
  }

  /** Closes the first connections that have {@code bytes} together, and returns them. */
  private static List<Ranked> close(List<Ranked> ranked, long bytes) {
    int count = 0;
    for (long left = bytes; left > 0 && count < ranked.size(); count++) {
      ranked.get(count).connection.abort();
      left -= ranked.get(count).bytes;
    }
    return ranked.subList(0, count);
  }
}
