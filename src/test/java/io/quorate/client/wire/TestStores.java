package io.quorate.client.wire;

import io.quorate.net.tls.TlsContext.KeyFiles;
import io.quorate.net.x509.Pem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Key stores and contexts of the JDK, made from PEM files. */
public final class TestStores {
  private TestStores() {}

  /** The password of all stores. */
  public static char[] password() {
    return "changeit".toCharArray();
  }

  static KeyStore empty(String type) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(type);
    store.load(null, null);
    return store;
  }

  /** A store that trusts the certificate in {@code ca}. */
  public static KeyStore trusting(String type, Path ca)
      throws GeneralSecurityException, IOException {
    KeyStore store = empty(type);
    store.setCertificateEntry("ca", Pem.chain(Files.readString(ca)).get(0));
    return store;
  }

  /** A store with one key. */
  public static KeyStore holding(String type, KeyFiles own)
      throws GeneralSecurityException, IOException {
    return add(empty(type), "own", own, password());
  }

  static KeyStore add(KeyStore store, String alias, KeyFiles own, char[] password)
      throws GeneralSecurityException, IOException {
    Certificate[] chain =
        Pem.chain(Files.readString(own.certificate())).toArray(Certificate[]::new);
    store.setKeyEntry(alias, Pem.key(Files.readString(own.key())), password, chain);
    return store;
  }

  /** Writes {@code store} to {@code file}. */
  public static Path save(KeyStore store, Path file) throws GeneralSecurityException, IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, password());
    }
    return file;
  }

  /** A context with the managers of the JDK; it shows one of {@code own}. */
  static SSLContext context(Path ca, KeyFiles... own) throws GeneralSecurityException, IOException {
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusting("JKS", ca));
    KeyStore store = empty("JKS");
    for (KeyFiles each : own) {
      add(store, "key" + store.size(), each, password());
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, password());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }
}
