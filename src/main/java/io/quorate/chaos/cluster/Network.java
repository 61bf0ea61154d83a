package io.quorate.chaos.cluster;

import io.quorate.platform.freeports.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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

  private final NetworkLoop loop;
  private final Set<String> names = new LinkedHashSet<>();

  /**
   * Creates a network without members.
   *
   * @param seed the seed of jitter and random resets
   */
  Network(Supplier<SocketOwners> owners, long seed) throws IOException {
    this.loop = new NetworkLoop(owners, seed);
    names.add(DirectedLink.CLIENT);
  }

  /** Adds the proxies of a member that listens, or will listen, at these ports of 127.0.0.1. */
  ProxyPorts addMember(String name, int clientPort, int peerPort) throws IOException {
    synchronized (names) {
      if (!names.add(name)) {
        throw new IllegalArgumentException(name + " is in the network already");
      }
    }
    List<Integer> ports = FreePorts.find(2);
    loop.addListener(new ProxyListener(name, false, ports.get(0), clientPort));
    loop.addListener(new ProxyListener(name, true, ports.get(1), peerPort));
    return new ProxyPorts(ports.get(0), ports.get(1));
  }

  /** Removes the proxies of a member and resets its connections. */
  void removeMember(String name) {
    synchronized (names) {
      names.remove(name);
    }
    loop.call(() -> {
      loop.removeMember(name);
      return name;
    });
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
    loop.call(() -> {
      loop.heal();
      return loop;
    });
  }

  /** Resets all connections of clients, drops their held bytes, and returns their number. */
  public int resetClients() {
    return loop.call(loop::resetClients);
  }

  /** Whether a client has made a call, other than those that maintain its connections. */
  public boolean hasSeenCall() {
    return loop.hasSeenCall();
  }

  /** Returns the traffic of a link since the network was created. */
  public Traffic traffic(String from, String to) {
    DirectedLink link = link(from, to);
    return loop.call(() -> loop.traffic(link));
  }

  private void change(String from, String to, UnaryOperator<LinkRule> change) {
    DirectedLink link = link(from, to);
    loop.call(() -> {
      loop.rule(link, change.apply(loop.rule(link)));
      return link;
    });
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
