package io.quorate.core.auth;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A user.
 *
 * @param name its name
 * @param password how it may log in
 * @param roles the names of its roles, sorted
 */
public record User(String name, Password password, List<String> roles) {
  /** The user that must exist before authentication can be enabled. */
  public static final String ROOT = "root";

  /**
   * How a user may log in.
   *
   * @param hash the hash of the password, by bcrypt; empty if there is none
   * @param disabled whether the user logs in by certificate only
   */
  public record Password(Bytes hash, boolean disabled) {
    /** No login with a password. */
    public static final Password DISABLED = new Password(Bytes.EMPTY, true);

    /** A login with the password that has this hash. */
    public static Password ofHash(Bytes hash) {
      return new Password(hash, false);
    }

    /** Keeps the hash out of logs. */
    @Override
    public String toString() {
      return disabled ? "disabled" : "set";
    }
  }

  /** Copies the list. */
  public User {
    roles = List.copyOf(roles);
  }

  /** Whether this user may do everything. */
  public boolean isRoot() {
    return roles.contains(Role.ROOT);
  }

  User with(String role) {
    return new User(
        name, password, Stream.concat(roles.stream(), Stream.of(role)).sorted().toList());
  }

  User without(String role) {
    return new User(name, password, roles.stream().filter(each -> !each.equals(role)).toList());
  }

  User withHash(Bytes hash) {
    return password.disabled() ? this : new User(name, Password.ofHash(hash), roles);
  }

  /** Encodes everything. */
  public Bytes encode() {
    ByteWriter out = new ByteWriter(128).putText(name);
    out.put(password.disabled()).putBytes(password.hash()).putVarLong(roles.size());
    roles.forEach(out::putText);
    return out.toBytes();
  }

  /** Decodes the result of {@link #encode}; {@link IllegalArgumentException} for anything else. */
  public static User decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    String name = in.getText();
    boolean disabled = in.getBoolean();
    Password password = new Password(in.getBytes(), disabled);
    List<String> roles = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      roles.add(in.getText());
    }
    return new User(name, password, roles);
  }
}
