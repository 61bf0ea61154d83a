package io.quorate.chaos.cluster;

import io.quorate.base.Check;
import io.quorate.platform.freeports.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The network of local members. Each member has a proxy for its client port and one for its peer
 * port. Faults affect a {@link DirectedLink}, whoever opened its connections. Thread-safe; a method
 * returns when its change is in effect.
 *
 * <p>Buffers are bounded, so senders block as with plain TCP. There are at most {@value
 * NetworkLoop#CONNECTIONS_MAX} connections; further ones are refused.
 *
 * <p>Connections to a stopped member are refused, as without a proxy, unless a link of the member
 * is blocked.
 */
public final class Network implements AutoCloseable {
  /** The longest delay or jitter. */
  public static final Duration DELAY_MAX = Duration.ofMinutes(1);

  /**
   * The ports of the proxies of a member.
   *
   * @param clients the port for clients
   * @param peers the port for peers
   */
  public record ProxyPorts(int clients, int peers) {}

  /** Where a member listens for clients, and the port that it advertises. */
  private record ClientPorts(int target, int advertised) {}

  private final NetworkLoop loop;
  private final Map<String, ClientPorts> members =
      Collections.synchronizedMap(new LinkedHashMap<>());
  private final Set<String> names = new LinkedHashSet<>();

  /**
   * Creates a network without members.
   *
   * @param seed the seed of jitter and random resets
   */
  Network(Supplier<SocketOwners> owners, long seed) throws IOException {
    this(new NetworkLoop(owners, ProcSocketOwners::listening, seed));
  }

  private Network(NetworkLoop loop) {
    this.loop = loop;
    names.add(DirectedLink.CLIENT);
  }

  /**
   * Creates a network for {@link #addInstance} alone, before members at these ports of 127.0.0.1.
   */
  public static Network before(List<Integer> clientPorts) throws IOException {
    Supplier<SocketOwners> unused = () -> (_, _) -> Optional.empty();
    Network network = new Network(new NetworkLoop(unused, () -> Set.copyOf(clientPorts), 0));
    clientPorts.forEach(port -> network.members.put(port.toString(), new ClientPorts(port, port)));
    network.observe(_ -> {});
    return network;
  }

  /** Adds the proxies of a member that listens, or will listen, at these ports of 127.0.0.1. */
  ProxyPorts addMember(String name, int clientPort, int peerPort) throws IOException {
    synchronized (names) {
      if (!names.add(name)) {
        throw new IllegalArgumentException(name + " is in the network already");
      }
    }
    List<Integer> ports = FreePorts.find(2);
    loop.addListener(new ProxyListener(name, DirectedLink.CLIENT, ports.get(0), clientPort));
    loop.addListener(new ProxyListener(name, null, ports.get(1), peerPort));
    members.put(name, new ClientPorts(clientPort, ports.get(0)));
    return new ProxyPorts(ports.get(0), ports.get(1));
  }

  /**
   * Adds proxies of the present members for one instance of an application, and returns their URLs.
   * The faults of {@link DirectedLink#CLIENT} affect them, too.
   */
  public List<String> addInstance(String instance) throws IOException {
    Map<String, ClientPorts> present;
    synchronized (members) {
      present = new LinkedHashMap<>(members);
    }
    Iterator<Integer> ports = FreePorts.find(present.size()).iterator();
    Map<String, String> addresses = new LinkedHashMap<>();
    present.forEach((member, at) -> {
      int port = ports.next();
      String advertised = "127.0.0.1:" + at.advertised();
      String own = "127.0.0.1:" + port;
      Check.that(own.length() == advertised.length(), "the ports differ in length");
      addresses.put(advertised, own);
      loop.addListener(new ProxyListener(member, instance, port, at.target()));
    });
    run(() -> loop.instances().add(instance, addresses));
    return addresses.values().stream().map(address -> "http://" + address).toList();
  }

  /** Passes the calls on later connections of clients to {@code observer}, which must not block. */
  public void observe(Consumer<ObservedCall> observer) {
    run(() -> loop.instances().observe(observer));
  }

  /**
   * Holds back all bytes to and from an instance, or lets them arrive.
   *
   * @param instance a name from {@link #addInstance}, or {@link DirectedLink#CLIENT} for all other
   *     clients
   */
  public void setCutOff(String instance, boolean isCutOff) {
    run(() -> {
      loop.instances().setCutOff(instance, isCutOff);
      loop.passAll();
    });
  }

  /**
   * Cuts off the first of {@code instances} that puts a key without a lease, and holds that
   * request.
   *
   * @return its name; empty if none writes in time
   */
  public Optional<String> cutOffAtWrite(Set<String> instances, Duration within) {
    CompletableFuture<String> caught = loop.call(() -> loop.instances().cutOffAtWrite(instances));
    String name = caught.completeOnTimeout("", within.toMillis(), TimeUnit.MILLISECONDS).join();
    return name.isEmpty() ? Optional.empty() : Optional.of(name);
  }

  /**
   * Lets an instance that is cut off connect again. Its old connections are reset, but their
   * requests stay held until {@link #deliverStale}. Returns the number of these connections.
   */
  public int reconnect(String instance) {
    return loop.call(() -> {
      List<ProxiedConnection> old = loop.connectionsOf(instance);
      old.forEach(ProxiedConnection::makeStale);
      loop.instances().setCutOff(instance, false);
      return old.size();
    });
  }

  /**
   * Delivers the requests that {@link #reconnect} has kept, and returns how many of them are
   * writes.
   */
  public int deliverStale(String instance) {
    return loop.call(() ->
        loop.connectionsOf(instance).stream().mapToInt(ProxiedConnection::deliverStale).sum());
  }

  private void run(Runnable change) {
    loop.call(() -> {
      change.run();
      return loop;
    });
  }

  /** Removes the proxies of a member and resets its connections. */
  void removeMember(String name) {
    synchronized (names) {
      names.remove(name);
    }
    members.remove(name);
    run(() -> loop.removeMember(name));
  }

  /**
   * Holds back all bytes from {@code from} to {@code to} until {@link #heal}. Connections stay
   * open. New connections in either direction wait, since no handshake could complete.
   *
   * @param from the name of a member, or {@link DirectedLink#CLIENT}, as in all methods
   */
  public void block(String from, String to) {
    change(from, to, LinkRule::blocked);
  }

  /**
   * Discards all bytes from {@code from} to {@code to} until {@link #heal}, as a broken proxy does.
   */
  public void discard(String from, String to) {
    change(from, to, LinkRule::lossy);
  }

  /**
   * Delays all bytes that {@code from} sends to {@code to} from now on.
   *
   * @param delay the least delay
   * @param jitter the largest random addition for each chunk; chunks stay in order
   */
  public void delay(String from, String to, Duration delay, Duration jitter) {
    for (Duration each : new Duration[] {delay, jitter}) {
      if (each.isNegative() || each.compareTo(DELAY_MAX) > 0) {
        throw new IllegalArgumentException("a delay of " + each + ", at most " + DELAY_MAX);
      }
    }
    change(from, to, rule -> rule.delayed(delay.toNanos(), jitter.toNanos()));
  }

  /**
   * Resets connections at random.
   *
   * @param chance the probability for each chunk from {@code from} to {@code to}, 0 to 1
   */
  public void resetRandomly(String from, String to, double chance) {
    if (!(chance >= 0 && chance <= 1)) {
      throw new IllegalArgumentException("a chance of " + chance + " is not between 0 and 1");
    }
    change(from, to, rule -> rule.resetting(chance));
  }

  /**
   * Ends all faults on all links. Held and delayed bytes arrive now, in order, as after an outage
   * that TCP survives. So members must cope with old messages. Closed connections are also reported
   * to their other end now.
   */
  public void heal() {
    run(loop::heal);
  }

  /** Resets all connections of clients, drops their held bytes, and returns their number. */
  public int resetClients() {
    return loop.call(loop::resetClients);
  }

  /** Returns the traffic of a link since the network was created. */
  public Traffic traffic(String from, String to) {
    DirectedLink link = link(from, to);
    return loop.call(() -> loop.traffic(link));
  }

  private void change(String from, String to, UnaryOperator<LinkRule> change) {
    DirectedLink link = link(from, to);
    run(() -> loop.rule(link, change.apply(loop.rule(link))));
  }

  private DirectedLink link(String from, String to) {
    synchronized (names) {
      for (String name : new String[] {from, to}) {
        if (!names.contains(name)) {
          throw new IllegalArgumentException(name + " is not in the network, " + names + " are");
        }
      }
    }
    return new DirectedLink(from, to);
  }

  /** Closes all proxies and resets all connections. */
  @Override
  public void close() {
    loop.close();
  }
}
