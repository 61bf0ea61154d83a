package io.quorate.net.x509;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts private keys: PKCS #8 (RFC 5958, section 3), and the older PEM of OpenSSL with a {@code
 * DEK-Info} header. PBES2 (RFC 8018) is parsed here, since the JDK takes it only with AES-128 and
 * AES-256, while {@code openssl req} uses Triple DES.
 */
final class EncryptedKeys {
  /** The most rounds of a key derivation, which take some seconds. */
  private static final int ITERATIONS_MAX = 10_000_000;

  private static final String PBES2 = "2a864886f70d01050d";
  private static final String PBKDF2 = "2a864886f70d01050c";

  /** The identifier of an HMAC is this, and one byte. */
  private static final String HMAC = "2a864886f70d02";

  /** The older format takes so many bytes of its initialization vector as the salt. */
  private static final int SALT_BYTES = 8;

  /** The block ciphers, all in CBC mode. */
  private enum BlockCipher {
    AES_128("AES-128-CBC", "608648016503040102", "AES", 16),
    AES_192("AES-192-CBC", "608648016503040116", "AES", 24),
    AES_256("AES-256-CBC", "60864801650304012a", "AES", 32),
    TRIPLE_DES("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24),
    DES("DES-CBC", "2b0e030207", "DES", 8);

    private final String header;
    private final String oid;
    private final String algorithm;
    private final int keyBytes;

    BlockCipher(String header, String oid, String algorithm, int keyBytes) {
      this.header = header;
      this.oid = oid;
      this.algorithm = algorithm;
      this.keyBytes = keyBytes;
    }

    static BlockCipher of(String headerOrOid) throws GeneralSecurityException {
      for (BlockCipher each : values()) {
        if (each.header.equals(headerOrOid) || each.oid.equals(headerOrOid)) {
          return each;
        }
      }
      throw unsupported("cipher");
    }

    @SuppressWarnings("InsecureCryptoUsage") // the file names the cipher
    Cipher decrypting(byte[] key, byte[] vector) throws GeneralSecurityException {
      Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
      cipher.init(
          Cipher.DECRYPT_MODE,
          new SecretKeySpec(key, 0, keyBytes, algorithm),
          new IvParameterSpec(vector));
      return cipher;
    }
  }

  private EncryptedKeys() {}

  /** Decrypts the content of an {@code ENCRYPTED PRIVATE KEY} block. */
  static PrivateKey pkcs8(byte[] der, char[] password) throws GeneralSecurityException {
    List<Der> fields = Der.parse(der).sequence(2);
    List<Der> scheme = fields.get(0).sequence(2);
    Cipher cipher =
        oid(scheme).equals(PBES2)
            ? pbes2(scheme.get(1).sequence(2), password)
            : pbes1(der, password);
    return decrypt(cipher, fields.get(1).content());
  }

  /**
   * Decrypts the content of a block in the older format.
   *
   * @param dekInfo the value of its header: the cipher, a comma, and the initialization vector
   */
  static PrivateKey openSsl(String dekInfo, byte[] content, char[] password)
      throws GeneralSecurityException {
    String[] cells = dekInfo.strip().toUpperCase(Locale.ROOT).split(",", -1);
    if (cells.length != 2 || !cells[1].matches("([0-9A-F]{16}){1,2}")) {
      throw new GeneralSecurityException("tls: malformed DEK-Info header");
    }
    BlockCipher cipher = BlockCipher.of(cells[0]);
    byte[] vector = HexFormat.of().parseHex(cells[1]);
    // EVP_BytesToKey of OpenSSL: each digest also covers the one before it.
    MessageDigest md5 = MessageDigest.getInstance("MD5");
    byte[] key = {};
    byte[] digest = {};
    while (key.length < cipher.keyBytes) {
      md5.update(digest);
      md5.update(new String(password).getBytes(StandardCharsets.UTF_8));
      digest = md5.digest(Arrays.copyOf(vector, SALT_BYTES));
      key = Arrays.copyOf(key, key.length + digest.length);
      System.arraycopy(digest, 0, key, key.length - digest.length, digest.length);
    }
    return decrypt(cipher.decrypting(key, vector), content);
  }

  private static Cipher pbes2(List<Der> parameters, char[] password)
      throws GeneralSecurityException {
    List<Der> derivation = parameters.get(0).sequence(2);
    List<Der> encryption = parameters.get(1).sequence(2);
    if (!oid(derivation).equals(PBKDF2)) {
      throw unsupported("key derivation");
    }
    BlockCipher cipher = BlockCipher.of(oid(encryption));
    List<Der> fields = derivation.get(1).sequence(2);
    byte[] salt = fields.get(0).content();
    BigInteger rounds = new BigInteger(1, fields.get(1).content());
    if (salt.length == 0
        || rounds.signum() == 0
        || rounds.compareTo(BigInteger.valueOf(ITERATIONS_MAX)) > 0) {
      throw unsupported("salt or number of iterations");
    }
    Der last = fields.get(fields.size() - 1);
    String hash = last.tag() == Der.SEQUENCE ? hash(oid(last.sequence(1))) : "SHA1";
    byte[] key =
        SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
            .generateSecret(
                new PBEKeySpec(password, salt, rounds.intValue(), cipher.keyBytes * Byte.SIZE))
            .getEncoded();
    return cipher.decrypting(key, encryption.get(1).content());
  }

  private static String hash(String oid) throws GeneralSecurityException {
    return switch (oid) {
      case HMAC + "07" -> "SHA1";
      case HMAC + "08" -> "SHA224";
      case HMAC + "09" -> "SHA256";
      case HMAC + "0a" -> "SHA384";
      case HMAC + "0b" -> "SHA512";
      default -> throw unsupported("hash");
    };
  }

  /** The schemes of PKCS #5 version 1.5 and of PKCS #12, which the JDK reads. */
  @SuppressWarnings("InsecureCryptoUsage") // the file names the cipher
  private static Cipher pbes1(byte[] der, char[] password) throws GeneralSecurityException {
    try {
      EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(der);
      Cipher cipher = Cipher.getInstance(info.getAlgName());
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password)),
          info.getAlgParameters());
      return cipher;
    } catch (IOException | NoSuchAlgorithmException e) {
      throw unsupported("scheme");
    }
  }

  /** A wrong password gives wrong padding, or now and then bytes that are no key. */
  private static PrivateKey decrypt(Cipher cipher, byte[] content) throws GeneralSecurityException {
    try {
      return KeyFormats.privateKey(cipher.doFinal(content));
    } catch (GeneralSecurityException e) {
      throw new GeneralSecurityException("tls: the password of the private key is wrong", e);
    }
  }

  /** The identifier of an algorithm, in hex. */
  private static String oid(List<Der> algorithm) {
    return HexFormat.of().formatHex(algorithm.get(0).content());
  }

  private static GeneralSecurityException unsupported(String what) {
    return new GeneralSecurityException(
        "tls: the private key is encrypted with an unsupported "
            + what
            + "; convert it with openssl pkcs8 -topk8 -v2 aes-256-cbc");
  }
}
