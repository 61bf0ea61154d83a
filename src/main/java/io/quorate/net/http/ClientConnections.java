package io.quorate.net.http;

import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The HTTP connections of all ports of a member. The heap account refuses new requests of a client
 * that holds too much; this class closes the connections that do not release what they hold. The
 * memory of idle connections is charged to their host, so a host that leaks connections is limited
 * like one large client. Thread-safe.
 */
public final class ClientConnections {
  /** How often {@link #sweep} is to be called. */
  public static final Duration SWEEP = Duration.ofSeconds(1);

  /**
   * How many connections are admitted although the heap account is full, so that health checks and
   * operators still get in. Each further one makes an older one shut down gracefully. If more than
   * this number are shutting down, one of those is aborted.
   */
  static final int OVER_BUDGET_MAX = 32;

  /** Refusals are logged again after this many sweeps. */
  private static final int QUIET_SWEEPS = 60;

  private static final Logger LOG = FieldLogger.of(ClientConnections.class);

  private record Ranked(ConnectionMemory connection, long bytes) {}

  /** The connections from one address, and the holder of what they take while idle. */
  private record Host(HeapHolder holder, Set<ConnectionMemory> connections) {
    long bytes() {
      return connections.stream().mapToLong(ConnectionMemory::longLivedBytes).sum();
    }
  }

  private final HeapAccount account;
  // Limits the connections with a large flow-control window, since each may buffer all of it.
  private final Semaphore largeWindows;
  // Read without a lock. Changes lock the map, so that no host is removed as it gains a connection.
  private final Map<String, Host> hosts = new ConcurrentHashMap<>();
  private volatile boolean isPaused;

  // Guarded by overBudget.
  private final Map<ConnectionMemory, Integer> overBudget = new LinkedHashMap<>();
  private final Set<ConnectionMemory> displaced = new LinkedHashSet<>();
  private long displacedBytes;

  // Used by the sweep.
  private long loggedRefusals;
  private int quietSweeps;

  /** Connections that are charged to {@code account}. */
  public ClientConnections(HeapAccount account) {
    this.account = account;
    this.largeWindows =
        new Semaphore(
            (int) (account.incomingBytesMax() / Http2ServerHandler.CONNECTION_WINDOW_BYTES));
  }

  /**
   * Registers a connection that was accepted.
   *
   * @param shutDown closes the connection once its exchanges are complete; thread-safe
   * @param abort closes the connection immediately; thread-safe
   */
  ConnectionMemory open(String remote, Runnable shutDown, Runnable abort) {
    synchronized (hosts) {
      Host host =
          hosts.computeIfAbsent(
              hostOf(remote),
              first -> new Host(account.newHolder(), ConcurrentHashMap.newKeySet(1)));
      ConnectionMemory connection =
          new ConnectionMemory(account, host.holder(), largeWindows, remote, shutDown, abort);
      host.connections().add(connection);
      return connection;
    }
  }

  /** The address of a client without its port. */
  public static String hostOf(String remote) {
    int colon = remote.lastIndexOf(':');
    return colon < 0 ? remote : remote.substring(0, colon);
  }

  private Stream<ConnectionMemory> connections() {
    return hosts.values().stream().flatMap(host -> host.connections().stream());
  }

  /** Reserves the {@code bytes} of an idle connection, or else admits it over budget. */
  void admit(ConnectionMemory connection, int bytes) {
    if (connection.admit(bytes)) {
      return;
    }
    synchronized (overBudget) {
      overBudget.put(connection, bytes);
      if (overBudget.size() > OVER_BUDGET_MAX) {
        ConnectionMemory leaving = removeOld(overBudget.keySet());
        displaced.add(leaving);
        displacedBytes += bytes;
        leaving.shutDown();
      }
      if (displaced.size() > OVER_BUDGET_MAX) {
        removeOld(displaced).abort();
      }
    }
  }

  /**
   * Removes the oldest connection that has made no request, or else the oldest of all. The newer
   * half does not count as unused, since its first requests may be on their way.
   */
  private static ConnectionMemory removeOld(Set<ConnectionMemory> oldestFirst) {
    Stream<ConnectionMemory> older = oldestFirst.stream().limit(OVER_BUDGET_MAX / 2);
    ConnectionMemory chosen =
        older.filter(ConnectionMemory::isUnused).findFirst().orElse(oldestFirst.iterator().next());
    oldestFirst.remove(chosen);
    return chosen;
  }

  /** Removes a closed connection. */
  void close(ConnectionMemory connection) {
    synchronized (overBudget) {
      overBudget.remove(connection);
      displaced.remove(connection);
    }
    synchronized (hosts) {
      hosts.computeIfPresent(
          hostOf(connection.remote()),
          (name, host) -> {
            host.connections().remove(connection);
            return host.connections().isEmpty() ? null : host;
          });
    }
    connection.close();
  }

  /** Closes the connections that keep others from their share. For one thread at a time. */
  public void sweep() {
    account.refresh();
    long wantedBytes;
    synchronized (overBudget) {
      overBudget.entrySet().removeIf(entry -> entry.getKey().admitLater(entry.getValue()));
      wantedBytes = overBudget.values().stream().mapToLong(Integer::longValue).sum();
      // Also evicts for the displaced ones, so that evictions keep up with a fast leak.
      wantedBytes += displacedBytes;
      displacedBytes = 0;
    }
    connections().forEach(ConnectionMemory::sweep);
    logRefusals();
    if (account.pollShortage()) {
      closeStalled();
    }
    long missingBytes = Math.max(wantedBytes, account.longLivedMissingBytes());
    if (missingBytes > 0) {
      makeRoom(missingBytes);
    }
  }

  /** Evicts connections of the hosts that hold most, and working ones only if none is idle. */
  private void makeRoom(long bytes) {
    long most = hosts.values().stream().mapToLong(Host::bytes).max().orElse(0);
    List<ConnectionMemory> culprits =
        hosts.values().stream()
            .filter(host -> host.bytes() >= most / 2)
            .flatMap(host -> host.connections().stream())
            .toList();
    List<Ranked> idle =
        ranked(culprits.stream(), ConnectionMemory::idleSweeps).stream()
            .map(each -> new Ranked(each.connection, each.connection.longLivedBytes()))
            .toList();
    if (!idle.isEmpty()) {
      List<Ranked> evicted = first(idle, bytes);
      evicted.forEach(each -> each.connection.evict());
      describe(LOG.atWarn(), evicted).log("closed idle connections to make room for others");
    }
    if (sum(idle) < bytes
        && culprits.stream().anyMatch(each -> account.isEvictable(each.holder()))) {
      closeLargestWatchers(culprits);
    }
  }

  private void closeStalled() {
    List<Ranked> stalled = ranked(connections(), ConnectionMemory::stalledBytes);
    List<Ranked> closed = close(stalled, sum(stalled) - account.stalledBytesMax());
    if (!closed.isEmpty()) {
      describe(LOG.atWarn(), closed)
          .log("closed connections that neither send their requests nor read their responses");
    }
  }

  private void closeLargestWatchers(List<ConnectionMemory> culprits) {
    List<Ranked> closed =
        close(
            ranked(culprits.stream(), ConnectionMemory::longLivedBytes),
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
    Map.Entry<String, Long> largest =
        connections()
            .collect(
                Collectors.groupingBy(
                    each -> hostOf(each.remote()),
                    Collectors.summingLong(
                        each -> each.longLivedBytes() + each.holder().transientBytes())))
            .entrySet()
            .stream()
            .max(Map.Entry.comparingByValue())
            .orElse(Map.entry("", 0L));
    LOG.atWarn()
        .addKeyValue("count", refusals - loggedRefusals)
        .addKeyValue("largest-client", largest.getKey())
        .addKeyValue("largest-client-bytes", largest.getValue())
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
   * Closes the largest recent senders, until they account for half of the received bytes. As long
   * as any sends more than it usually does, only that excess counts. So a client that is always
   * busy, such as kube-apiserver, is the last suspect.
   *
   * @return their addresses, the largest sender first
   */
  public List<String> closeLargestSenders() {
    List<Ranked> senders =
        ranked(connections().filter(each -> !each.isProbe()), ConnectionMemory::surgeBytes);
    if (senders.isEmpty()) {
      senders = ranked(connections(), ConnectionMemory::recentBytes);
    }
    return close(senders, sum(senders) / 2).stream().map(each -> each.connection.remote()).toList();
  }

  /** The connections that have any {@code bytes}, the largest first. */
  private static List<Ranked> ranked(
      Stream<ConnectionMemory> connections, ToLongFunction<ConnectionMemory> bytes) {
    return connections
        .map(each -> new Ranked(each, bytes.applyAsLong(each)))
        .filter(each -> each.bytes > 0)
        .sorted(Comparator.comparingLong(Ranked::bytes).reversed())
        .toList();
  }

  private static long sum(List<Ranked> ranked) {
    return ranked.stream().mapToLong(Ranked::bytes).sum();
  }

  /** Closes the {@link #first} connections, and returns them. */
  private static List<Ranked> close(List<Ranked> ranked, long bytes) {
    List<Ranked> closed = first(ranked, bytes);
    closed.forEach(each -> each.connection.abort());
    return closed;
  }

  /** The first connections that have {@code bytes} together. */
  private static List<Ranked> first(List<Ranked> ranked, long bytes) {
    int count = 0;
    for (long left = bytes; left > 0 && count < ranked.size(); count++) {
      left -= ranked.get(count).bytes;
    }
    return ranked.subList(0, count);
  }
}
