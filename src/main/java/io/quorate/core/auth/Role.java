package io.quorate.core.auth;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A role: a name for permissions.
 *
 * @param name its name
 * @param permissions what it permits, by first key
 */
public record Role(String name, List<Permission> permissions) {
  /** The role that may do everything, and exists by itself. */
  public static final String ROOT = "root";

  /** Copies the list. */
  public Role {
    permissions = List.copyOf(permissions);
  }

  /** This role with {@code granted}, which replaces a permission for the same range. */
  Role with(Permission granted) {
    List<Permission> all = new ArrayList<>(permissions);
    all.replaceAll(each -> each.isFor(granted.key(), granted.rangeEnd()) ? granted : each);
    if (!all.contains(granted)) {
      all.add(granted);
      all.sort(Comparator.comparing(Permission::key));
    }
    return new Role(name, all);
  }

  /** This role without its permission for exactly this range. */
  Role without(Bytes key, Bytes rangeEnd) {
    return new Role(name, permissions.stream().filter(each -> !each.isFor(key, rangeEnd)).toList());
  }

  /** Encodes everything. */
  public Bytes encode() {
    ByteWriter out = new ByteWriter(128).putText(name).putVarLong(permissions.size());
    permissions.forEach(each -> each.encode(out));
    return out.toBytes();
  }

  /** Decodes the result of {@link #encode}; {@link IllegalArgumentException} for anything else. */
  public static Role decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    String name = in.getText();
    List<Permission> permissions = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      permissions.add(Permission.decode(in));
    }
    return new Role(name, permissions);
  }
}
