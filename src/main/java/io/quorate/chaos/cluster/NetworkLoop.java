package io.quorate.chaos.cluster;

import io.quorate.base.SeededRandom;
import io.quorate.platform.threads.Daemons;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of a {@link Network}, with all its state. A second thread looks up who opened a
 * connection, and which ports are listening. Each lookup takes up to about 10 ms, which would delay
 * all connections.
 */
final class NetworkLoop {
  static final int CONNECTIONS_MAX = 1024;

  private static final int CHUNK_BYTES_MAX = 16 * 1024;
  private static final long CALL_SECONDS_MAX = 30;
  private static final long WAIT_MILLIS_MAX = 1000;

  /** The least time between two polls of the listening ports. */
  private static final long POLL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * The least time between two polls, as a multiple of the duration of the last one. The kernel
   * walks its whole table of sockets for each; constant polling takes a third of a core from
   * members that are starting.
   */
  private static final long POLL_PAUSE_FACTOR = 10;

  private static final Logger LOG = LoggerFactory.getLogger(NetworkLoop.class);

  private record Timer(long dueNanos, ProxiedConnection connection) {}

  /** An accepted connection to a peer port. */
  private record Dial(
      ProxyListener listener,
      SocketChannel channel,
      InetSocketAddress from,
      InetSocketAddress to) {}

  private final Supplier<SocketOwners> socketOwners;
  private final Supplier<Set<Integer>> listeningPorts;
  private final Instances instances = new Instances();
  private final SeededRandom random;
  private final Selector selector;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final BlockingQueue<Dial> awaitingLookup = new ArrayBlockingQueue<>(CONNECTIONS_MAX);
  private final ExecutorService lookups;
  private final Thread thread;
  private final Map<DirectedLink, LinkRule> rules = new HashMap<>();
  private final Map<DirectedLink, Traffic.Counter> counters = new HashMap<>();

  /** Completes the calls whose changes are in effect, after the next select. */
  private final List<Runnable> completions = new ArrayList<>();

  private final List<ProxyListener> listeners = new ArrayList<>();
  private final Set<ProxiedConnection> connections = new LinkedHashSet<>();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos));
  private int lookupsInFlight;

  /**
   * When the listeners were last updated for a call, and when a member last closed a connection.
   */
  private long updatedNanos = System.nanoTime();

  private long targetEndedNanos = updatedNanos;

  /** When to poll next, if necessary. */
  private long nextPollNanos = updatedNanos;

  private boolean isPolling;
  private boolean needsPoll;
  private boolean isClosed;
  private volatile @Nullable Throwable failure;

  NetworkLoop(Supplier<SocketOwners> owners, Supplier<Set<Integer>> listening, long seed)
      throws IOException {
    this.listeningPorts = listening;
    this.socketOwners = owners;
    this.random = new SeededRandom(seed);
    this.selector = Selector.open();
    this.lookups = Executors.newSingleThreadExecutor(Daemons.named("chaos-sockets"));
    this.thread = Daemons.named("chaos-network").newThread(this::run);
    thread.start();
  }

  // Methods for other threads.

  /** Runs {@code question} on the event loop and returns its result. */
  <T> T call(Supplier<T> question) {
    if (failure != null) {
      throw new IllegalStateException("the network failed", failure);
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    tasks.add(() -> {
      try {
        T found = question.get();
        completions.add(() -> answer.complete(found));
      } catch (RuntimeException e) {
        completions.add(() -> answer.completeExceptionally(e));
      }
    });
    selector.wakeup();
    try {
      return answer.get(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      throw new IllegalStateException("the network does not answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Adds a proxy, which listens only while its target does. */
  void addListener(ProxyListener listener) {
    call(() -> {
      listeners.add(listener);
      updateListeners();
      return listener;
    });
  }

  /** Returns 127.0.0.1, even if the JDK prefers IPv6. */
  static InetAddress loopback() {
    try {
      return InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  void close() {
    tasks.add(() -> isClosed = true);
    selector.wakeup();
    try {
      thread.join(TimeUnit.SECONDS.toMillis(CALL_SECONDS_MAX));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  // Methods for calls.

  void rule(DirectedLink link, LinkRule rule) {
    rules.put(link, rule);
    updateListeners();
    passAll();
  }

  /** Removes the faults of all links. */
  void heal() {
    rules.clear();
    connections.forEach(ProxiedConnection::deliverNow);
    updateListeners();
    passAll();
  }

  List<ProxiedConnection> connectionsOf(String instance) {
    return connections.stream().filter(each -> each.isOf(instance)).toList();
  }

  void passAll() {
    List.copyOf(connections).forEach(ProxiedConnection::pass);
  }

  /** Removes the proxies of a member and resets its connections. */
  void removeMember(String name) {
    for (ProxyListener listener : List.copyOf(listeners)) {
      if (listener.member().equals(name)) {
        listeners.remove(listener);
        listener.close();
      }
    }
    rules.keySet().removeIf(link -> link.from().equals(name) || link.to().equals(name));
    for (ProxiedConnection each : List.copyOf(connections)) {
      if (each.link().from().equals(name) || each.link().to().equals(name)) {
        each.reset();
      }
    }
  }

  int resetClients() {
    List<ProxiedConnection> clients =
        connections.stream()
            .filter(each -> each.link().from().equals(DirectedLink.CLIENT))
            .toList();
    for (ProxiedConnection each : clients) {
      counter(each.link()).reset();
      each.reset();
    }
    return clients.size();
  }

  Traffic traffic(DirectedLink link) {
    Traffic.Counter counter = counters.get(link);
    return counter == null ? Traffic.NONE : counter.seen();
  }

  // The event loop.

  private void run() {
    ByteBuffer buffer = ByteBuffer.allocateDirect(CHUNK_BYTES_MAX);
    try {
      while (!isClosed) {
        selector.select(waitMillis());
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
          task.run();
        }
        complete();
        for (SelectionKey key : selector.selectedKeys()) {
          ready(key, buffer);
        }
        selector.selectedKeys().clear();
        fireTimers();
        if (needsPoll && !isPolling && System.nanoTime() - nextPollNanos >= 0) {
          poll();
        }
      }
    } catch (IOException | RuntimeException e) {
      failure = e;
      // Members that wait for each other say nothing of it, and the next call may be minutes away.
      LOG.error("the network between the members failed", e);
    } finally {
      closeAll();
    }
  }

  /**
   * Completes pending calls. The port of a closed listener stays open until the next select, so
   * that comes first.
   */
  private void complete() throws IOException {
    if (!completions.isEmpty()) {
      selector.selectNow();
      completions.forEach(Runnable::run);
      completions.clear();
    }
  }

  private long waitMillis() {
    long now = System.nanoTime();
    Timer next = timers.peek();
    long nanos = TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX);
    if (needsPoll && !isPolling) {
      nanos = Math.min(nanos, nextPollNanos - now);
    }
    if (next != null) {
      nanos = Math.min(nanos, next.dueNanos() - now);
    }
    return Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
  }

  private void ready(SelectionKey key, ByteBuffer buffer) {
    if (!key.isValid()) {
      return;
    }
    if (key.attachment() instanceof ProxiedConnection connection) {
      connection.ready(key, buffer);
    } else if (key.attachment() instanceof ProxyListener listener) {
      accept(listener);
    }
  }

  private void fireTimers() {
    long now = System.nanoTime();
    for (Timer next = timers.peek(); next != null && next.dueNanos() <= now; next = timers.peek()) {
      timers.remove();
      next.connection().timerFired();
    }
  }

  /** Updates the listeners at once, for a call that waits for its effect. */
  private void updateListeners() {
    updateListeners(listeningPorts.get());
    updatedNanos = System.nanoTime();
    nextPollNanos = updatedNanos + POLL_PAUSE_NANOS;
  }

  /** Polls the listening ports on the other thread, and then updates the listeners. */
  private void poll() {
    isPolling = true;
    lookups.execute(() -> {
      long began = System.nanoTime();
      Set<Integer> listening = listening();
      long ended = System.nanoTime();
      tasks.add(() -> {
        isPolling = false;
        nextPollNanos = ended + Math.max(POLL_PAUSE_NANOS, POLL_PAUSE_FACTOR * (ended - began));
        if (began - updatedNanos >= 0) {
          updateListeners(listening);
        }
        needsPoll |= targetEndedNanos - began >= 0;
      });
      selector.wakeup();
    });
  }

  private Set<Integer> listening() {
    try {
      return listeningPorts.get();
    } catch (RuntimeException e) {
      failure = e;
      return Set.of();
    }
  }

  /**
   * Opens the proxies of listening ports and closes the others. So connections to a stopped member
   * are refused, which other members react to. Behind a blocked link they must not notice it.
   */
  private void updateListeners(Set<Integer> listening) {
    needsPoll = false;
    for (ProxyListener listener : listeners) {
      boolean isUp = listening.contains(listener.target().getPort());
      if (!isUp && !isBehindBlock(listener.member())) {
        listener.close();
      } else if (!listener.isOpen()) {
        open(listener);
      }
      needsPoll |= !isUp;
    }
  }

  private boolean isBehindBlock(String name) {
    return rules.entrySet().stream()
        .filter(each -> each.getValue().isBlocked())
        .anyMatch(each -> each.getKey().from().equals(name) || each.getKey().to().equals(name));
  }

  private void open(ProxyListener listener) {
    try {
      listener.open(selector);
    } catch (IOException e) {
      throw new IllegalStateException("cannot listen before " + listener.member(), e);
    }
  }

  private void closeAll() {
    lookups.shutdownNow();
    listeners.forEach(ProxyListener::close);
    List.copyOf(connections).forEach(ProxiedConnection::reset);
    try {
      selector.close();
    } catch (IOException e) {
      // It is no longer used.
    }
  }

  private void accept(ProxyListener listener) {
    try {
      SocketChannel channel = listener.accept();
      if (channel == null) {
        return;
      }
      if (connections.size() + lookupsInFlight >= CONNECTIONS_MAX) {
        ProxiedConnection.close(channel, true);
      } else if (listener.instance() == null) {
        lookUp(listener, channel);
      } else {
        connect(listener, channel, Optional.of(DirectedLink.CLIENT));
      }
    } catch (IOException e) {
      // The client has already closed the connection.
    }
  }

  private void lookUp(ProxyListener listener, SocketChannel channel) throws IOException {
    InetSocketAddress from = (InetSocketAddress) channel.getRemoteAddress();
    InetSocketAddress to = (InetSocketAddress) channel.getLocalAddress();
    lookupsInFlight++;
    awaitingLookup.add(new Dial(listener, channel, from, to));
    lookups.execute(this::lookUpAll);
  }

  /**
   * One lookup serves all waiting connections. With one for each, members on a busy machine would
   * time out and redial faster than the queue drains, and would never connect again.
   */
  private void lookUpAll() {
    List<Dial> dials = new ArrayList<>();
    if (awaitingLookup.drainTo(dials) == 0) {
      return;
    }
    List<Optional<String>> dialers = findDialers(dials);
    tasks.add(() -> {
      lookupsInFlight -= dials.size();
      for (int i = 0; i < dials.size(); i++) {
        connect(dials.get(i).listener(), dials.get(i).channel(), dialers.get(i));
      }
    });
    selector.wakeup();
  }

  private List<Optional<String>> findDialers(List<Dial> dials) {
    try {
      SocketOwners owners = socketOwners.get();
      return dials.stream().map(dial -> owners.find(dial.from(), dial.to())).toList();
    } catch (RuntimeException e) {
      // Links cannot be told apart any more, so the next call fails.
      failure = e;
      return Collections.nCopies(dials.size(), Optional.empty());
    }
  }

  private void connect(ProxyListener listener, SocketChannel channel, Optional<String> dialer) {
    if (dialer.isEmpty() || !listeners.contains(listener)) {
      ProxiedConnection.close(channel, true);
      return;
    }
    DirectedLink link = new DirectedLink(dialer.get(), listener.member());
    for (DirectedLink each : List.of(link, link.reversed())) {
      if (rule(each).isBlocked()) {
        counter(each).dialHeld();
      }
    }
    try {
      ProxiedConnection connection = new ProxiedConnection(this, selector, channel, link, listener);
      connections.add(connection);
      connection.pass();
    } catch (IOException e) {
      ProxiedConnection.close(channel, true);
    }
  }

  // Methods for connections.

  LinkRule rule(DirectedLink link) {
    return rules.getOrDefault(link, LinkRule.NONE);
  }

  Traffic.Counter counter(DirectedLink link) {
    return counters.computeIfAbsent(link, each -> new Traffic.Counter());
  }

  /** Returns when a chunk that is sent now must arrive. */
  long dueNanos(LinkRule rule) {
    if (!rule.isDelayed()) {
      return Long.MIN_VALUE;
    }
    long jitter =
        rule.jitterNanos() == 0 ? 0 : Math.floorMod(random.nextLong(), rule.jitterNanos() + 1);
    return System.nanoTime() + rule.delayNanos() + jitter;
  }

  /** Returns whether to reset the connection at this chunk. */
  boolean breaksConnection(LinkRule rule) {
    return rule.resetsPerMillion() > 0
        && random.nextInt(LinkRule.MILLION) < rule.resetsPerMillion();
  }

  /** Schedules a call of {@link ProxiedConnection#timerFired}. */
  void wakeAt(long dueNanos, ProxiedConnection connection) {
    timers.add(new Timer(dueNanos, connection));
  }

  /** Called when the target has closed or refused a connection. */
  void targetEnded() {
    // The member may have stopped listening, or be about to.
    needsPoll = true;
    targetEndedNanos = System.nanoTime();
  }

  Instances instances() {
    return instances;
  }

  void closed(ProxiedConnection connection) {
    connections.remove(connection);
  }
}
