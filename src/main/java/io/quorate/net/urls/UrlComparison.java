package io.quorate.net.urls;

import io.quorate.base.GoText;
import io.quorate.base.IpAddresses;
import io.quorate.base.Url;
import io.quorate.platform.log.FieldLogger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Decides whether two lists of peer URLs name the same member. Spellings of an address do not
 * count. Where the hosts still differ, names are resolved, and must have an address in common; as
 * in etcd, {@code localhost} is not resolved. Not thread-safe.
 */
public final class UrlComparison {
  /**
   * How long names may take to appear in DNS, all together, as in etcd. That of a pod often appears
   * after the pod has started.
   */
  private static final Duration RESOLVE_WITHIN = Duration.ofSeconds(30);

  private static final Duration RESOLVE_EVERY = Duration.ofSeconds(1);

  private static final Logger LOG = FieldLogger.of(UrlComparison.class);

  /** Finds the addresses of a name. */
  public interface Resolver {
    /** The addresses as text. */
    List<String> addresses(String name) throws UnknownHostException;
  }

  private final Resolver resolver;
  private final long deadlineNanos;
  private final CompletionStage<?> stop;
  private final Map<String, List<String>> resolved = new HashMap<>();

  /** A comparison with the resolver of the system. */
  public UrlComparison() {
    this(new CompletableFuture<>());
  }

  /** The same, but a lookup that fails after {@code stop} throws {@link CancellationException}. */
  public UrlComparison(CompletionStage<?> stop) {
    this(
        name -> Stream.of(InetAddress.getAllByName(name)).map(InetAddress::getHostAddress).toList(),
        RESOLVE_WITHIN,
        stop);
  }

  /** A comparison that repeats failed lookups until {@code within} has passed. */
  public UrlComparison(Resolver resolver, Duration within, CompletionStage<?> stop) {
    this.stop = stop;
    this.resolver = resolver;
    this.deadlineNanos = System.nanoTime() + within.toNanos();
  }

  /** Whether the lists are equal but for order and spelling. Does no lookup. */
  public static boolean areEqual(List<String> left, List<String> right) {
    return difference(left, right, UrlComparison::isEqual).isEmpty();
  }

  /** How the lists differ after resolving names, in the words of etcd; empty if not. Blocks. */
  public Optional<String> difference(List<String> left, List<String> right) {
    return difference(left, right, (one, other) -> isEqual(one, other) || meet(one, other));
  }

  private static Optional<String> difference(
      List<String> left, List<String> right, BiPredicate<Url, Url> same) {
    if (left.size() != right.size()) {
      return Optional.of(
          "len(" + GoText.quoteAll(left) + ") != len(" + GoText.quoteAll(right) + ")");
    }
    for (int i = 0; i < left.size(); i++) {
      if (!isAmong(left.get(i), right, same) || !isAmong(right.get(i), left, same)) {
        return Optional.of(
            "resolved urls: " + GoText.quote(left.get(i)) + " != " + GoText.quote(right.get(i)));
      }
    }
    return Optional.empty();
  }

  private static boolean isAmong(String url, List<String> others, BiPredicate<Url, Url> same) {
    try {
      return others.contains(url)
          || others.stream().anyMatch(other -> same.test(Url.parse(url), Url.parse(other)));
    } catch (Url.Malformed e) {
      return false; // etcd stores any text that member update gives it
    }
  }

  private static boolean isEqual(Url one, Url other) {
    return isEqualButForHost(one, other) && canonical(one.host()).equals(canonical(other.host()));
  }

  private static boolean isEqualButForHost(Url one, Url other) {
    return one.scheme().equals(other.scheme())
        && one.port() == other.port()
        && one.path().equals(other.path());
  }

  private static String canonical(String host) {
    return IpAddresses.canonical(host).orElse(host.toLowerCase(Locale.ROOT));
  }

  private boolean meet(Url one, Url other) {
    return isEqualButForHost(one, other)
        && isResolved(one.host())
        && isResolved(other.host())
        && !Collections.disjoint(addresses(one.host()), addresses(other.host()));
  }

  private static boolean isResolved(String host) {
    return !host.isEmpty() && !host.equals("localhost");
  }

  private List<String> addresses(String host) {
    return IpAddresses.canonical(host)
        .map(List::of)
        .orElseGet(() -> resolved.computeIfAbsent(host, this::lookUp));
  }

  /** The addresses of {@code name}; none if it has not appeared in time. */
  private List<String> lookUp(String name) {
    while (true) {
      try {
        return resolver.addresses(name).stream().map(UrlComparison::canonical).toList();
      } catch (UnknownHostException e) {
        LOG.atWarn()
            .addKeyValue("host", name)
            .addKeyValue("error", e.getMessage())
            .log("failed to resolve URL Host");
      }
      if (stop.toCompletableFuture().isDone()) {
        throw new CancellationException("stopped while resolving " + name);
      }
      if (System.nanoTime() - deadlineNanos >= 0 || Thread.currentThread().isInterrupted()) {
        return List.of();
      }
      LockSupport.parkNanos(RESOLVE_EVERY.toNanos());
    }
  }
}
