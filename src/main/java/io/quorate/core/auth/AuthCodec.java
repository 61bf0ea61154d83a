package io.quorate.core.auth;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * All users and roles in one piece, as backups store them. Equal states have equal encodings.
 *
 * <pre>
 * version (1) | enabled (1) | auth revision | count, users | count, roles
 * </pre>
 */
public final class AuthCodec {
  private AuthCodec() {}

  /** Encodes {@code state}, with the hashes of passwords. */
  public static Bytes encode(AuthState state) {
    ByteWriter out = new ByteWriter(256).put(FormatVersions.AUTH_STATE);
    out.put(state.isEnabled()).putVarLong(state.revision());
    putAll(out, state.users(), User::encode);
    putAll(out, state.roles(), Role::encode);
    return out.toBytes();
  }

  /** Decodes the result of {@link #encode}; {@link IllegalArgumentException} for anything else. */
  public static AuthState decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.get();
    if (version != FormatVersions.AUTH_STATE) {
      throw new IllegalArgumentException(
          "users in " + FormatVersions.refusal(version, FormatVersions.AUTH_STATE, ""));
    }
    return AuthState.restore(
        in.getBoolean(), in.getVarLong(), getAll(in, User::decode), getAll(in, Role::decode));
  }

  private static <T> void putAll(ByteWriter out, Collection<T> all, Function<T, Bytes> encode) {
    out.putVarLong(all.size());
    all.forEach(each -> out.putBytes(encode.apply(each)));
  }

  private static <T> List<T> getAll(ByteReader in, Function<Bytes, T> decode) {
    List<T> all = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      all.add(decode.apply(in.getBytes()));
    }
    return all;
  }
}
