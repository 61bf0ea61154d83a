package io.quorate.base;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * How members and clients open TCP connections. The addresses of a host are tried one after the
 * other, without waiting for the end of an attempt, and the first that accepts wins (RFC 8305).
 */
public final class DialPolicy {
  /** How long an address may stay silent until the next one is tried as well, as in Go. */
  public static final Duration NEXT_ADDRESS_AFTER = Duration.ofMillis(300);

  /** The most addresses of a host that are tried. */
  public static final int ADDRESSES_MAX = 16;

  /** How long a connection may be idle until TCP sends a keep-alive, as in etcd. */
  public static final int KEEP_ALIVE_IDLE_SECONDS = 30;

  /** The pause between unanswered keep-alives, as in Go. */
  public static final int KEEP_ALIVE_INTERVAL_SECONDS = 15;

  private DialPolicy() {}

  /**
   * The addresses in the order to try them. The families take turns, since a firewall or a missing
   * route often silences all addresses of one.
   *
   * @param resolved in the order of the resolver
   */
  public static <T> List<T> order(List<T> resolved, Predicate<T> isIpv6) {
    List<T> first = new ArrayList<>();
    List<T> second = new ArrayList<>();
    for (T address : resolved) {
      (isIpv6.test(address) == isIpv6.test(resolved.get(0)) ? first : second).add(address);
    }
    for (int i = 0; i < second.size(); i++) {
      first.add(Math.min(2 * i + 1, first.size()), second.get(i));
    }
    return List.copyOf(first.subList(0, Math.min(ADDRESSES_MAX, first.size())));
  }
}
