package io.quorate.net.x509;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads CAs and identities from the key stores of the JDK. */
public final class KeyStores {
  private static final String JKS_MAGIC = "\u00fe\u00ed\u00fe\u00ed";

  private KeyStores() {}

  /**
   * Loads a key store in PKCS #12 or JKS.
   *
   * @param content the bytes of its file, as {@link ReloadingFiles} gives them
   * @param password null if it has none
   */
  public static KeyStore load(String content, char @Nullable [] password)
      throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(content.startsWith(JKS_MAGIC) ? "JKS" : "PKCS12");
    try {
      store.load(new ByteArrayInputStream(content.getBytes(StandardCharsets.ISO_8859_1)), password);
      return store;
    } catch (IOException | RuntimeException e) {
      throw new GeneralSecurityException(
          e.getCause() instanceof UnrecoverableKeyException
              ? "its password is wrong"
              : "it is not a key store in PKCS #12 or JKS",
          e);
    }
  }

  /** The certificates of all entries, which are those that the JDK trusts. */
  public static TrustedCas trusted(KeyStore store) throws GeneralSecurityException {
    List<X509Certificate> all = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.getCertificate(alias) instanceof X509Certificate certificate) {
        all.add(certificate);
      }
    }
    if (all.isEmpty()) {
      throw new GeneralSecurityException(
          "it has no trusted certificate, or needs a password to show them");
    }
    return TrustedCas.of(all);
  }

  /**
   * A private key with its chain.
   *
   * @param alias the entry; may be empty if there is only one key
   */
  public static Identity identity(KeyStore store, Optional<String> alias, char[] keyPassword)
      throws GeneralSecurityException {
    String chosen = choose(store, alias);
    List<X509Certificate> chain = new ArrayList<>();
    Certificate[] stored = store.getCertificateChain(chosen);
    for (Certificate each : stored == null ? new Certificate[0] : stored) {
      chain.add(Pem.certificate(each.getEncoded()));
    }
    if (chain.isEmpty()) {
      throw new GeneralSecurityException("its key " + chosen + " has no certificate");
    }
    try {
      return Identity.of((PrivateKey) store.getKey(chosen, keyPassword), chain);
    } catch (UnrecoverableKeyException e) {
      throw new GeneralSecurityException("the password of its key " + chosen + " is wrong", e);
    }
  }

  private static String choose(KeyStore store, Optional<String> alias)
      throws GeneralSecurityException {
    List<String> keys = new ArrayList<>();
    for (String each : Collections.list(store.aliases())) {
      if (store.entryInstanceOf(each, KeyStore.PrivateKeyEntry.class)) {
        keys.add(each);
      }
    }
    Collections.sort(keys);
    if (keys.isEmpty()) {
      throw new GeneralSecurityException("it has no private key");
    }
    if (alias.isEmpty() && keys.size() > 1) {
      throw new GeneralSecurityException("it has the keys " + keys + "; choose one by its alias");
    }
    String chosen = alias.orElse(keys.get(0));
    if (!store.entryInstanceOf(chosen, KeyStore.PrivateKeyEntry.class)) {
      throw new GeneralSecurityException("it has the keys " + keys + ", but not " + chosen);
    }
    return chosen;
  }
}
