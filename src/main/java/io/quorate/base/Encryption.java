package io.quorate.base;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How kube-apiserver has encrypted a value, according to its prefix {@code
 * k8s:enc:PROVIDER:VERSION:KEY:}.
 *
 * @param key the name of the key, or of the KMS plugin
 * @param keyId which key of the plugin, with KMS v2; otherwise empty
 */
public record Encryption(String provider, String version, String key, Bytes keyId) {
  /** How every encrypted value begins. */
  public static final Bytes MAGIC = Bytes.utf8("k8s:enc:");

  /** No prefix is longer. */
  private static final int PREFIX_BYTES_MAX = 320;

  /** k3s ends the name of a key with a time in RFC 3339, which has colons. */
  private static final Pattern PREFIX =
      Pattern.compile(
          "k8s:enc:([a-z0-9]{1,32}):(v[0-9]{1,3}):"
              + "([^:]{1,253}(?:(?<=-\\d\\dT\\d\\d):\\d\\d:\\d\\d(?:Z|[+-]\\d\\d:\\d\\d))?):");

  // The first fields of the message that follows the prefix of KMS v2.
  private static final int CIPHERTEXT_TAG = 0x0a;
  private static final int KEY_ID_TAG = 0x12;

  /** That of the whole {@code value}; empty if it has none. */
  public static Optional<Encryption> of(Bytes value) {
    if (!value.startsWith(MAGIC)) {
      return Optional.empty();
    }
    int length = Math.min(value.size(), PREFIX_BYTES_MAX);
    Matcher found = PREFIX.matcher(new String(value.unsafeArray(), 0, length, ISO_8859_1));
    if (!found.lookingAt()) {
      return Optional.empty();
    }
    boolean isKmsV2 = found.group(1).equals("kms") && found.group(2).equals("v2");
    return Optional.of(
        new Encryption(
            found.group(1),
            found.group(2),
            RawText.of(found.group(3).getBytes(ISO_8859_1)),
            isKmsV2 ? keyIdAt(value, found.end()) : Bytes.EMPTY));
  }

  private static Bytes keyIdAt(Bytes value, int offset) {
    ByteReader message = new ByteReader(value);
    try {
      message.getRaw(offset);
      if (message.get() != CIPHERTEXT_TAG) {
        return Bytes.EMPTY;
      }
      message.getBytes();
      return message.get() == KEY_ID_TAG ? message.getBytes() : Bytes.EMPTY;
    } catch (IllegalArgumentException malformed) {
      return Bytes.EMPTY;
    }
  }

  /** Whether {@code value} is not encrypted, or with another provider or key. */
  public boolean differsFromThatOf(Bytes value) {
    return !of(value).equals(Optional.of(this));
  }
}
