package io.quorate.net.x509;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes certificates and keys in PEM (RFC 7468). As in Go, the label of a block only
 * says that it has a key, and the content says in which format. Error messages are those of Go.
 */
public final class Pem {
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final List<String> CERTIFICATE_LABELS =
      List.of(CERTIFICATE, "X509 CERTIFICATE", "X.509 CERTIFICATE");
  private static final String PRIVATE_KEY = "PRIVATE KEY";
  private static final int LINE_CHARS = 64;
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN (.*)-----\\s*");

  /** The header of an encrypted key in an older format (RFC 1421, section 4.6.1.1). */
  private static final String ENCRYPTED = "Proc-Type: 4,ENCRYPTED";

  private static final String DEK_INFO = "DEK-Info:";

  /** A block: its label, and the lines between its first and its last. */
  private record Block(String label, List<String> lines) {
    byte[] content() throws GeneralSecurityException {
      StringBuilder base64 = new StringBuilder();
      lines.stream().filter(line -> !line.contains(":")).forEach(base64::append);
      try {
        return Base64.getDecoder().decode(base64.toString().replaceAll("\\s", ""));
      } catch (IllegalArgumentException e) {
        throw new GeneralSecurityException("tls: malformed PEM: " + e.getMessage(), e);
      }
    }
  }

  private Pem() {}

  /**
   * PEM without the indentation and the byte order marks that editors add.
   *
   * @param content one character for each byte
   */
  public static String normalized(String content) {
    return content.replaceAll("(?m)^(\u00ef\u00bb\u00bf)?[ \t]*", "");
  }

  /** The complete blocks in {@code text}, in order. Ignores other content. */
  private static List<Block> blocks(String text) {
    List<Block> blocks = new ArrayList<>();
    Block open = null;
    for (String line : text.lines().toList()) {
      Matcher begin = BEGIN.matcher(line);
      if (begin.matches()) {
        open = new Block(begin.group(1), new ArrayList<>());
      } else if (open != null && line.startsWith("-----END " + open.label() + "-----")) {
        blocks.add(open);
        open = null;
      } else if (open != null) {
        open.lines().add(line.strip());
      }
    }
    return blocks;
  }

  private static List<String> labels(List<Block> blocks) {
    return blocks.stream().map(Block::label).toList();
  }

  /** All certificates in {@code text}, in order. Ignores other content. */
  public static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(text)) {
      if (CERTIFICATE_LABELS.contains(block.label())) {
        certificates.add(certificate(block.content()));
      }
    }
    return certificates;
  }

  static X509Certificate certificate(byte[] der) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
  }

  /** A certificate, followed by its intermediate CA certificates. */
  public static List<X509Certificate> chain(String text) throws GeneralSecurityException {
    List<X509Certificate> chain = certificates(text);
    if (!chain.isEmpty()) {
      return chain;
    }
    List<Block> blocks = blocks(text);
    if (blocks.isEmpty()) {
      throw new GeneralSecurityException("tls: failed to find any PEM data in certificate input");
    }
    if (blocks.get(0).label().endsWith(PRIVATE_KEY)) {
      throw new GeneralSecurityException(
          "tls: failed to find certificate PEM data in certificate input, but did find a private"
              + " key; PEM inputs may have been switched");
    }
    throw new GeneralSecurityException(
        "tls: failed to find \"CERTIFICATE\" PEM block in certificate input after skipping PEM"
            + " blocks of the following types: "
            + labels(blocks));
  }

  /** The first public key in {@code text}, bare or in a certificate. */
  public static PublicKey publicKey(String text) throws GeneralSecurityException {
    for (Block block : blocks(text)) {
      if (block.label().endsWith("PUBLIC KEY") || block.label().endsWith(CERTIFICATE)) {
        return KeyFormats.publicKey(block.content());
      }
    }
    throw new GeneralSecurityException("failed to find a public key in PEM");
  }

  /** The first private key in {@code text}, which must not be encrypted. */
  public static PrivateKey key(String text) throws GeneralSecurityException {
    return key(text, Optional.empty());
  }

  /** The first private key in {@code text}; {@code password} is needed if it is encrypted. */
  static PrivateKey key(String text, Optional<char[]> password) throws GeneralSecurityException {
    List<Block> blocks = blocks(text);
    for (Block block : blocks) {
      if (block.label().endsWith(PRIVATE_KEY)) {
        return key(block, password);
      }
    }
    if (blocks.isEmpty()) {
      throw new GeneralSecurityException("tls: failed to find any PEM data in key input");
    }
    if (blocks.get(0).label().equals(CERTIFICATE)) {
      throw new GeneralSecurityException(
          "tls: found a certificate rather than a key in the PEM for the private key");
    }
    throw new GeneralSecurityException(
        "tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key input after"
            + " skipping PEM blocks of the following types: "
            + labels(blocks));
  }

  private static PrivateKey key(Block block, Optional<char[]> password)
      throws GeneralSecurityException {
    boolean isPkcs8 = block.label().equals("ENCRYPTED " + PRIVATE_KEY);
    if (!isPkcs8 && !block.lines().contains(ENCRYPTED)) {
      return KeyFormats.privateKey(block.content());
    }
    if (password.isEmpty()) {
      throw new GeneralSecurityException("tls: the private key is encrypted");
    }
    if (isPkcs8) {
      return EncryptedKeys.pkcs8(block.content(), password.get());
    }
    String header =
        block.lines().stream().filter(line -> line.startsWith(DEK_INFO)).findAny().orElse(DEK_INFO);
    return EncryptedKeys.openSsl(
        header.substring(DEK_INFO.length()), block.content(), password.get());
  }

  /** Encodes {@code der} as a block with {@code label}. */
  public static String encode(String label, byte[] der) {
    String lines = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}
