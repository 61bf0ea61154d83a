package io.quorate.net.tls;

import io.quorate.net.x509.Pem;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.Permissions;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/**
 * Creates self-signed certificates, with an EC key on P-256. They protect against eavesdropping but
 * do not authenticate, since no CA has signed them.
 */
public final class SelfSignedCertificate {
  private static final Logger LOG = FieldLogger.of(SelfSignedCertificate.class);

  private static final String NAME = "O=quorate";
  private static final Duration YEAR = Duration.ofDays(365);

  /**
   * The system property with the directory of Bouncy Castle, if it is not on the class path. Its
   * jars are signed, and verifying them would slow every start by more than half a second: Pekko
   * reads all manifests on the class path.
   */
  private static final String SIGNED_JARS = "quorate.signed.jars";

  private SelfSignedCertificate() {}

  /**
   * Returns the certificate and key in {@code dir}, after creating them unless both exist. Blocks.
   *
   * @param hosts the names and addresses that the certificate is valid for
   * @param years the validity of a new certificate; at least 1
   */
  public static TlsContext.KeyFiles loadOrCreate(Path dir, List<String> hosts, long years)
      throws IOException {
    Path certificate = dir.resolve("cert.pem");
    Path key = dir.resolve("key.pem");
    if (!Files.exists(certificate) || !Files.exists(key)) {
      Files.createDirectories(dir, Permissions.privateDirectory(dir));
      try {
        KeyPair pair = newKeyPair();
        Instant now = Instant.now();
        Instant end = now.plus(YEAR.multipliedBy(years));
        write(key, Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded()));
        write(certificate, Pem.encode("CERTIFICATE", encode(pair, hosts, now, end)));
        LOG.atWarn()
            .addKeyValue("hosts", hosts)
            .addKeyValue("path", dir)
            .addKeyValue("valid-until", end)
            .log("created a self-signed certificate");
      } catch (GeneralSecurityException e) {
        throw new IOException("cannot create a certificate: " + e.getMessage(), e);
      }
    }
    return new TlsContext.KeyFiles(certificate, key);
  }

  /** Replaces {@code file} by one that only its owner can read, and returns it. */
  static Path write(Path file, String text) throws IOException {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    Files.deleteIfExists(part);
    Files.createFile(part, Permissions.privateFile(part));
    return DurableFile.rename(Files.writeString(part, text), file);
  }

  static KeyPair newKeyPair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /** Encodes a certificate for {@code pair} and {@code hosts} in DER. */
  static byte[] encode(KeyPair pair, List<String> hosts, Instant begin, Instant end)
      throws GeneralSecurityException {
    return encode(NAME, pair, NAME, pair.getPublic(), hosts, begin, end);
  }

  /** Calls {@link CertificateEncoder#encode} in a class loader that has Bouncy Castle. */
  static byte[] encode(
      String issuer,
      KeyPair pair,
      String subject,
      PublicKey key,
      List<String> hosts,
      Instant begin,
      Instant end)
      throws GeneralSecurityException {
    String signedJars = System.getProperty(SIGNED_JARS);
    if (signedJars == null) {
      return CertificateEncoder.encode(issuer, pair, subject, key, hosts, begin, end);
    }
    try (URLClassLoader loader = loaderWith(Path.of(signedJars))) {
      Method encode =
          loader
              .loadClass("io.quorate.net.tls.CertificateEncoder")
              .getDeclaredMethod(
                  "encode",
                  String.class,
                  KeyPair.class,
                  String.class,
                  PublicKey.class,
                  List.class,
                  Instant.class,
                  Instant.class);
      encode.setAccessible(true);
      return (byte[]) encode.invoke(null, issuer, pair, subject, key, hosts, begin, end);
    } catch (InvocationTargetException e) {
      throw new GeneralSecurityException(e.getCause());
    } catch (IOException | ReflectiveOperationException | LinkageError e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static URLClassLoader loaderWith(Path folder) throws IOException {
    List<URL> urls = new ArrayList<>();
    urls.add(SelfSignedCertificate.class.getProtectionDomain().getCodeSource().getLocation());
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(folder, "*.jar")) {
      for (Path jar : jars) {
        urls.add(jar.toUri().toURL());
      }
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }
}
