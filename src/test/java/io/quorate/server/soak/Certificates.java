package io.quorate.server.soak;

import io.quorate.client.wire.TlsFiles;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The short-lived certificate of all members and clients. Thread-safe. */
final class Certificates {
  static final Duration RENEW_EVERY = Duration.ofSeconds(30);
  private static final Duration VALIDITY = Duration.ofMinutes(2);

  final Path trusted;
  final Path certificate;
  final Path key;
  private final Path staging;
  private final TestAuthority authority = new TestAuthority("soak");
  private final Deque<Instant> ends = new ArrayDeque<>();

  /** The key stays, since a process that starts during a renewal would find half of a pair. */
  private final KeyPair keys = TestAuthority.keyPair("EC");

  Certificates(Path folder) throws IOException {
    staging = Files.createDirectories(folder.resolve("next"));
    trusted = authority.writeTo(folder.resolve("ca.pem"));
    certificate = folder.resolve("cert.pem");
    key = folder.resolve("key.pem");
    renew();
  }

  synchronized void renew() throws IOException {
    Instant now = Instant.now();
    var subject =
        new TestAuthority.Subject(
            "soak", List.of("127.0.0.1"), now.minus(VALIDITY), now.plus(VALIDITY));
    TlsContext.KeyFiles issued = authority.issue(staging, subject, keys);
    Files.move(issued.key(), key, StandardCopyOption.ATOMIC_MOVE);
    Files.move(issued.certificate(), certificate, StandardCopyOption.ATOMIC_MOVE);
    ends.add(subject.end());
  }

  /** Returns how many have expired since the last call. */
  synchronized int takeExpired() {
    int before = ends.size();
    ends.removeIf(Instant.now()::isAfter);
    return before - ends.size();
  }

  TlsFiles files() {
    return new TlsFiles(
        Optional.of(trusted),
        Optional.of(new TlsFiles.Identity(certificate, key)),
        Optional.empty(),
        true);
  }
}
