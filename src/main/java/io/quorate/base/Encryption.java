package io.quorate.base;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How kube-apiserver has encrypted a value, according to its prefix {@code
 * k8s:enc:PROVIDER:VERSION:KEY:}.
 */
public record Encryption(String provider, String version, String key) {
  /** No prefix is longer. */
  public static final int PREFIX_BYTES_MAX = 320;

  private static final Bytes MAGIC = Bytes.utf8("k8s:enc:");
  private static final Pattern PREFIX =
      Pattern.compile("k8s:enc:([a-z0-9]{1,32}):(v[0-9]{1,3}):([^:]{1,253}):");

  /** That of {@code value}, or of its first {@link #PREFIX_BYTES_MAX}; empty if it has none. */
  public static Optional<Encryption> of(Bytes value) {
    if (!value.startsWith(MAGIC)) {
      return Optional.empty();
    }
    Bytes start = value.slice(0, Math.min(value.size(), PREFIX_BYTES_MAX));
    Matcher found = PREFIX.matcher(RawText.of(start.unsafeArray()));
    return found.lookingAt()
        ? Optional.of(new Encryption(found.group(1), found.group(2), found.group(3)))
        : Optional.empty();
  }

  /** Whether {@code value} is not encrypted, or with another provider or key. */
  public boolean differsFromThatOf(Bytes value) {
    return !of(value).equals(Optional.of(this));
  }
}
