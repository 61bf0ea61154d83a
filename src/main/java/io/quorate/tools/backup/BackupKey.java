package io.quorate.tools.backup;

import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The key that encrypts backups. Each part gets a key of its own: the HMAC-SHA-256 of a random salt
 * at its beginning. Thread-safe.
 */
public final class BackupKey {
  /** The size of a salt, in bytes. */
  static final int SALT_BYTES = 32;

  private static final int KEY_BYTES = 32;
  private static final int FILE_BYTES_MAX = 1 << 10;
  private static final String MAC = "HmacSHA256";

  private static final Pattern TEXT = Pattern.compile("[A-Za-z0-9+/]{43}=?");

  private final SecretKeySpec secret;
  private final SecureRandom random = new SecureRandom();

  private BackupKey(byte[] secret) {
    this.secret = new SecretKeySpec(secret, MAC);
  }

  /**
   * Reads the key in {@code file}: 32 bytes in Base64, as {@code openssl rand -base64 32} prints
   * them. A byte order mark, UTF-16 and white space do not matter.
   */
  public static BackupKey read(Path file) throws BackupException {
    byte[] content = {};
    try (InputStream in = Files.newInputStream(file)) {
      content = in.readNBytes(FILE_BYTES_MAX);
      String text = TextFiles.decode(content).strip();
      if (content.length < FILE_BYTES_MAX && TEXT.matcher(text).matches()) {
        return new BackupKey(Base64.getDecoder().decode(text));
      }
    } catch (CharacterCodingException binary) {
      // It is refused below.
    } catch (IOException e) {
      throw new BackupException("cannot read the key in " + file + ": " + FileErrors.reason(e), e);
    }
    throw new BackupException(
        content.length == KEY_BYTES
            ? file + " has 32 bytes, but the key must be in Base64; encode the file with base64"
            : file
                + " does not contain a key: 32 bytes in Base64, as printed by openssl rand"
                + " -base64 32");
  }

  /** A random key, for data that does not outlive the process. */
  static BackupKey temporary() {
    byte[] secret = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(secret);
    return new BackupKey(secret);
  }

  /** A new salt. */
  byte[] newSalt() {
    byte[] salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    return salt;
  }

  /** The seal for the chunks of {@code part}, which begins with {@code salt}. */
  ChunkSeal seal(String part, byte[] salt) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(secret);
      return new CipherSeal(part, new SecretKeySpec(mac.doFinal(salt), "AES"));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has HMAC-SHA-256", e);
    }
  }
}
