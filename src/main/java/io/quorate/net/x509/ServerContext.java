package io.quorate.net.x509;

import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The JDK context of accepted connections. Clients can resume the sessions of one context, and the
 * JDK does not verify their certificates again. So a context is replaced when a file has changed,
 * and when a certificate on which one of its sessions may depend has expired. Thread-safe.
 */
public final class ServerContext {
  /** The sessions that are kept for clients of TLS 1.2 that accept no ticket. */
  private static final int SESSIONS_MAX = 256;

  private record Files(Verifier verifier, Identity own, Object revocations) {}

  private record Current(Files files, SSLContext jdk, VerifyingTrustManager trust) {}

  private @Nullable Current current;

  /** The context that shows {@code own}, and admits whom {@code verifier} admits at {@code now}. */
  public synchronized SSLContext of(Verifier verifier, Identity own, Instant now) {
    Files files = new Files(verifier, own, verifier.revoked().content());
    if (current == null
        || !current.files().equals(files)
        || now.isAfter(current.trust().firstExpiry())) {
      VerifyingTrustManager trust = new VerifyingTrustManager(verifier, "");
      current = new Current(files, trust.context(Optional.of(own)), trust);
      current.jdk().getServerSessionContext().setSessionCacheSize(SESSIONS_MAX);
    }
    return current.jdk();
  }
}
