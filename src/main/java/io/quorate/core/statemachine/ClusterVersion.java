package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.EtcdError;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A version of etcd without its patch level, such as 3.7: what a member supports, and what all
 * members of a cluster have agreed to use.
 *
 * @param major the first number
 * @param minor the second number
 */
public record ClusterVersion(int major, int minor) implements Comparable<ClusterVersion> {
  /** What this program supports. */
  public static final ClusterVersion SUPPORTED = new ClusterVersion(3, 7);

  /** Two numbers, or a complete semantic version. */
  private static final Pattern FORMAT =
      Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(\\.\\d{1,9}(-[\\w.~-]*)?(\\+[\\w.~-]*)?)?");

  /** Parses {@code 3.6} or {@code 3.6.1}; etcd's error for anything else. */
  public static ClusterVersion parse(String text) {
    Matcher version = FORMAT.matcher(text);
    if (!version.matches()) {
      throw EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT.exception();
    }
    return new ClusterVersion(
        Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)));
  }

  /** The version that a cluster may be downgraded to from this one. */
  ClusterVersion predecessor() {
    return new ClusterVersion(major, minor - 1);
  }

  /** This version with a patch level, such as {@code 3.7.0}. */
  public String withPatch() {
    return this + ".0";
  }

  /** Appends this to {@code out}. */
  public void writeTo(ByteWriter out) {
    out.putVarLong(major).putVarLong(minor);
  }

  /** Reads what {@link #writeTo} has written. */
  public static ClusterVersion read(ByteReader in) {
    return new ClusterVersion(in.getVarInt(), in.getVarInt());
  }

  static void writeOptional(ByteWriter out, Optional<ClusterVersion> version) {
    out.put(version.isPresent());
    version.ifPresent(present -> present.writeTo(out));
  }

  static Optional<ClusterVersion> readOptional(ByteReader in) {
    return in.getBoolean() ? Optional.of(read(in)) : Optional.empty();
  }

  @Override
  public int compareTo(ClusterVersion other) {
    return major != other.major
        ? Integer.compare(major, other.major)
        : Integer.compare(minor, other.minor);
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
