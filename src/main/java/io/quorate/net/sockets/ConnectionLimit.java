package io.quorate.net.sockets;

import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.os.CurrentProcess;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;

/**
 * How many accepted connections may be open at the ports of one kind. The file descriptors of the
 * process are divided among these limits, so that connections take neither those of its files nor
 * those of other kinds of ports. At the limit, new connections wait in the backlog of their port
 * until another one closes. Thread-safe.
 */
public final class ConnectionLimit {
  private static final Logger LOG = FieldLogger.of(ConnectionLimit.class);

  /** A limit is logged again only if it has not been reached for this long. */
  private static final Duration QUIET = Duration.ofMinutes(1);

  private static final Shares SHARES = Shares.of(CurrentProcess.descriptorsMax());

  /** The limit of all ports for clients. */
  public static final ConnectionLimit CLIENT = new ConnectionLimit("client", SHARES.client());

  /** The limit of all ports that serve only metrics and health. */
  public static final ConnectionLimit METRICS = new ConnectionLimit("metrics", SHARES.metrics());

  /** The limit of all ports for other members. */
  public static final ConnectionLimit PEER = new ConnectionLimit("peer", SHARES.peer());

  /** The connections that each kind of port may accept. */
  record Shares(int client, int metrics, int peer) {
    /**
     * The descriptors of the JVM, the log, the store, snapshots and the fleet. Another sixteenth of
     * the limit is kept for the connections that a member dials.
     */
    private static final int RESERVED = 320;

    /** With fewer descriptors than the reserve, a member still accepts this many connections. */
    private static final int CONNECTIONS_MIN = 64;

    private static final int METRICS_MAX = 256;
    private static final int PEER_MAX = 1024;

    static Shares of(int descriptors) {
      int all = Math.max(descriptors - descriptors / 16 - RESERVED, CONNECTIONS_MIN);
      int metrics = Math.min(all / 16, METRICS_MAX);
      int peer = Math.min(all / 4, PEER_MAX);
      return new Shares(all - metrics - peer, metrics, peer);
    }
  }

  private final String listener;
  private final int max;
  private final Set<SocketChannel> open = new HashSet<>();

  /** What continues each port that has stopped accepting. */
  private final List<Runnable> paused = new ArrayList<>();

  private long reachedNanos = System.nanoTime() - QUIET.toNanos();

  /**
   * @param listener the kind of port in the log
   */
  ConnectionLimit(String listener, int max) {
    this.listener = listener;
    this.max = max;
  }

  /** The most open connections. */
  public int max() {
    return max;
  }

  /** Whether another connection may be accepted. If not, {@code onRoom} runs when one closes. */
  synchronized boolean hasRoom(Runnable onRoom) {
    if (open.size() < max) {
      return true;
    }
    paused.add(onRoom);
    long now = System.nanoTime();
    if (now - reachedNanos >= QUIET.toNanos()) {
      LOG.atWarn()
          .addKeyValue("listener", listener)
          .addKeyValue("limit", max)
          .log("accepting no more connections until others close");
    }
    reachedNanos = now;
    return false;
  }

  synchronized void opened(SocketChannel channel) {
    open.add(channel);
  }

  synchronized void closed(SocketChannel channel) {
    open.remove(channel);
    paused.forEach(Runnable::run);
    paused.clear();
  }

  synchronized int count() {
    return open.size();
  }

  /** Writes the limits of this process, and how many connections are open. */
  public static void writeTo(MetricsText page) {
    page.family("quorate_connections_open", MetricsText.Type.GAUGE, "Accepted connections.");
    samples(page, ConnectionLimit::count);
    page.family("quorate_connections_limit", MetricsText.Type.GAUGE, "Limits on connections.");
    samples(page, ConnectionLimit::max);
  }

  private static void samples(MetricsText page, ToIntFunction<ConnectionLimit> value) {
    for (ConnectionLimit each : List.of(CLIENT, METRICS, PEER)) {
      page.sample(MetricsText.labels("listener", each.listener), value.applyAsInt(each));
    }
  }
}
