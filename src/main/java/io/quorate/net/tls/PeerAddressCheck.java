package io.quorate.net.tls;

import io.quorate.net.x509.CertificateNames;
import io.quorate.platform.threads.Daemons;
import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Compares the address from which a member dials with its certificate, as etcd does. It passes if
 * the certificate has neither IP addresses nor DNS names, if it has this address, if one of its
 * names resolves to the address, or if the address resolves to one of its names. There a wildcard
 * stands for any number of labels.
 *
 * <p>Lookups run on threads of their own, after the other side has proved that it has the key.
 * Connections with the same address and names share one. Thread-safe; no method blocks.
 */
public final class PeerAddressCheck {
  /** How long a connection waits for a lookup; less than the time-out of its preface. */
  static final Duration WAIT_MAX = Duration.ofSeconds(4);

  /**
   * How long a lookup that has passed is used again. So a member is admitted at its next attempt if
   * DNS is slower than {@link #WAIT_MAX}. After as long, a lookup begins no further name.
   */
  static final Duration REUSE_MAX = Duration.ofSeconds(30);

  static final int THREADS_MAX = 4;

  /** The most lookups that wait for a thread. */
  static final int QUEUE_LOOKUPS_MAX = 64;

  /** The most finished lookups, and the most names that have passed, that are remembered. */
  private static final int REMEMBERED_MAX = 256;

  /** The lookups of names and addresses, which block. */
  interface Resolver {
    List<InetAddress> addressesOf(String name) throws IOException;

    /** All names of {@code address}, without a trailing dot. */
    List<String> namesOf(InetAddress address) throws IOException;
  }

  private record LookupKey(InetAddress address, List<String> hosts) {}

  /** The name of a certificate that has matched, and when. */
  private record Match(String name, long nanos) {}

  private final Resolver resolver;
  private final Duration waitMax;
  private final ThreadPoolExecutor threads;
  private final Map<LookupKey, CompletableFuture<Match>> lookups = new HashMap<>();

  /** The names and addresses in certificates by which members have passed, the newest last. */
  private final Set<String> passed = new LinkedHashSet<>();

  PeerAddressCheck(Resolver resolver, Duration waitMax) {
    this.resolver = resolver;
    this.waitMax = waitMax;
    this.threads =
        Daemons.pool(
            "peer-lookup", THREADS_MAX, REUSE_MAX, new ArrayBlockingQueue<>(QUEUE_LOOKUPS_MAX));
  }

  /**
   * Checks an accepted connection after its handshake. The stage fails with an {@link SSLException}
   * that names the flag which turns the check off.
   *
   * @param host the IP address that it comes from
   */
  public CompletionStage<Void> check(SSLSession session, String host) {
    try {
      return check(names(session), CertificateNames.address(host).orElseThrow());
    } catch (SSLException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * The check for a connection whose address is not known: its certificate needs a name by which a
   * member has passed {@link #check} here, or none at all.
   */
  public synchronized void checkPassedBefore(SSLSession session) throws SSLException {
    List<String> names = names(session).addressesAndHosts();
    if (!names.isEmpty() && names.stream().noneMatch(passed::contains)) {
      throw refusal(
          "no member has connected to the peer port with a name of this certificate", names, "");
    }
  }

  CompletableFuture<Void> check(CertificateNames names, InetAddress address) {
    if (names.addressesAndHosts().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (names.ipAddresses().contains(address)) {
      remember(address.getHostAddress());
      return CompletableFuture.completedFuture(null);
    }
    if (names.hosts().isEmpty()) {
      return CompletableFuture.failedFuture(mismatch(names, ""));
    }
    return lookup(new LookupKey(address, names.hosts()))
        .thenAccept(match -> remember(match.name()))
        .orTimeout(waitMax.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(failure -> {
          Throwable cause = failure.getCause();
          String why = cause == null ? "DNS lookup timed out" : cause.getMessage();
          return CompletableFuture.failedFuture(mismatch(names, String.valueOf(why)));
        });
  }

  private synchronized CompletableFuture<Match> lookup(LookupKey question) {
    boolean isFull = lookups.size() > REMEMBERED_MAX;
    lookups.values().removeIf(old -> old.isDone() && (isFull || !isReusable(old)));
    CompletableFuture<Match> known = lookups.get(question);
    if (known != null) {
      return known;
    }
    CompletableFuture<Match> result = new CompletableFuture<>();
    try {
      threads.execute(() -> {
        try {
          result.complete(new Match(matchingName(question), System.nanoTime()));
        } catch (IOException | RuntimeException e) {
          result.completeExceptionally(e);
        }
      });
      lookups.put(question, result);
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(new IOException("too many lookups are waiting"));
    }
    return result;
  }

  private static boolean isReusable(CompletableFuture<Match> done) {
    return !done.isCompletedExceptionally() && isRecent(done.join().nanos());
  }

  private static boolean isRecent(long nanos) {
    return System.nanoTime() - nanos < REUSE_MAX.toNanos();
  }

  /** The name that matches; else throws with the lookups that have failed, if any. */
  private String matchingName(LookupKey question) throws IOException {
    long begin = System.nanoTime();
    List<String> failures = new ArrayList<>();
    for (String host : question.hosts()) {
      try {
        if (!host.isEmpty()
            && !host.startsWith("*")
            && isRecent(begin)
            && resolver.addressesOf(host).contains(question.address())) {
          return host;
        }
      } catch (IOException e) {
        failures.add(e.getMessage());
      }
    }
    try {
      for (String name : resolver.namesOf(question.address())) {
        for (String host : question.hosts()) {
          if (host.startsWith("*.") ? name.endsWith(host.substring(1)) : name.equals(host)) {
            return host;
          }
        }
      }
    } catch (IOException e) {
      failures.add(e.getMessage());
    }
    throw new IOException(String.join("; ", failures));
  }

  private synchronized void remember(String name) {
    passed.remove(name);
    passed.add(name);
    if (passed.size() > REMEMBERED_MAX) {
      passed.remove(passed.iterator().next());
    }
  }

  private static CertificateNames names(SSLSession session) throws SSLPeerUnverifiedException {
    try {
      return CertificateNames.of((X509Certificate) session.getPeerCertificates()[0]);
    } catch (CertificateParsingException e) {
      throw new IllegalStateException("the handshake accepted a malformed certificate", e);
    }
  }

  private static SSLException mismatch(CertificateNames names, String failures) {
    return refusal(
        "its address does not match its certificate", names.addressesAndHosts(), failures);
  }

  /** The flag comes before the names, since a long line is cut. */
  private static SSLException refusal(String what, List<String> names, String failures) {
    return new SSLException(
        what
            + " (--peer-skip-client-san-verification turns this check off): it is valid for "
            + String.join(", ", names)
            + (failures.isEmpty() ? "" : "; " + failures));
  }
}
