package io.quorate.client.wire;

import io.quorate.net.x509.Identity;
import io.quorate.net.x509.KeyStores;
import io.quorate.net.x509.Pem;
import io.quorate.net.x509.ReloadingFiles;
import io.quorate.net.x509.TrustedCas;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where trusted CAs or a client certificate come from. Files are read when the client is opened,
 * and again for each connection. Immutable.
 */
public final class TlsSource<T> {
  private static final String CA = "the CA certificate";
  private static final String CLIENT = "the client certificate";
  private static final String TRUST_STORE = "the trust store";
  private static final String KEY_STORE = "the key store";

  private final String what;
  private final List<Path> files;
  private final Reader<T> reader;

  /**
   * How to get at a private key.
   *
   * @param password its password, if it has one of its own
   * @param alias its entry in a key store with several keys
   */
  public record KeyAccess(Optional<char[]> password, Optional<String> alias) {
    /** For the only key, without a password of its own. */
    public static final KeyAccess NONE = new KeyAccess(Optional.empty(), Optional.empty());
  }

  private interface Reader<T> {
    T read(List<String> contents, KeyAccess key) throws GeneralSecurityException;
  }

  private TlsSource(String what, List<Path> files, Reader<T> reader) {
    this.what = what;
    this.files = files;
    this.reader = reader;
  }

  /** CAs in a PEM file. */
  public static TlsSource<TrustedCas> cas(Path pem) {
    return new TlsSource<>(CA, List.of(pem), (contents, key) -> parseCas(contents.get(0)));
  }

  /** CAs in PEM. */
  public static TlsSource<TrustedCas> cas(byte[] pem) {
    String content = content(pem);
    return new TlsSource<>(CA, List.of(), (none, key) -> parseCas(content));
  }

  /** CAs in the file of a key store. */
  public static TlsSource<TrustedCas> trustStore(Path file, char @Nullable [] password) {
    char[] own = password == null ? null : password.clone();
    return new TlsSource<>(
        TRUST_STORE,
        List.of(file),
        (contents, key) -> KeyStores.trusted(KeyStores.load(contents.get(0), own)));
  }

  /** CAs in a key store. */
  public static TlsSource<TrustedCas> trustStore(KeyStore store) {
    return new TlsSource<>(TRUST_STORE, List.of(), (none, key) -> KeyStores.trusted(store));
  }

  /** A certificate chain and its private key in PEM files. */
  public static TlsSource<Identity> identity(Path chain, Path privateKey) {
    return new TlsSource<>(CLIENT, List.of(chain, privateKey), TlsSource::parseIdentity);
  }

  /** A certificate chain and its private key in PEM. */
  public static TlsSource<Identity> identity(byte[] chain, byte[] privateKey) {
    List<String> contents = List.of(content(chain), content(privateKey));
    return new TlsSource<>(CLIENT, List.of(), (none, key) -> parseIdentity(contents, key));
  }

  /** A private key with its chain in the file of a key store. */
  public static TlsSource<Identity> keyStore(Path file, char[] password) {
    char[] own = password.clone();
    return new TlsSource<>(
        KEY_STORE,
        List.of(file),
        (contents, key) -> entry(KeyStores.load(contents.get(0), own), own, key));
  }

  /** A private key with its chain in a key store. */
  public static TlsSource<Identity> keyStore(KeyStore store, char[] password) {
    char[] own = password.clone();
    return new TlsSource<>(KEY_STORE, List.of(), (none, key) -> entry(store, own, key));
  }

  /** One character for each byte, as the content of a file. */
  private static String content(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static TrustedCas parseCas(String pem) throws GeneralSecurityException {
    return TrustedCas.parse(Pem.normalized(pem));
  }

  private static Identity parseIdentity(List<String> pem, KeyAccess key)
      throws GeneralSecurityException {
    return Identity.parse(Pem.normalized(pem.get(0)), Pem.normalized(pem.get(1)), key.password());
  }

  private static Identity entry(KeyStore store, char[] password, KeyAccess key)
      throws GeneralSecurityException {
    return KeyStores.identity(store, key.alias(), key.password().orElse(password));
  }

  /**
   * Reads it for the first time. The supplier gives the current content, or the last valid one.
   * Both block.
   *
   * @throws IllegalArgumentException if it cannot be used
   */
  Supplier<T> open(KeyAccess key) {
    try {
      return ReloadingFiles.open(files, contents -> reader.read(contents, key), this::log)::get;
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot use " + this + ": " + e.getMessage(), e);
    }
  }

  private void log(List<Path> changed, String failure) {
    System.Logger log = System.getLogger("io.quorate.client");
    if (failure.isEmpty()) {
      log.log(Level.INFO, "reloaded {0}", toString());
    } else {
      log.log(
          Level.WARNING, "cannot reload {0}, so its last version stays: {1}", toString(), failure);
    }
  }

  /** What it is, and in which files; never a secret. */
  @Override
  public String toString() {
    List<String> names = files.stream().map(Path::toString).distinct().toList();
    return names.isEmpty() ? what : what + " in " + String.join(" and ", names);
  }
}
