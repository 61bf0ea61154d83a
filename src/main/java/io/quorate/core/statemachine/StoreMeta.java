package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.ClusterFormat;
import io.quorate.base.FormatVersions;
import io.quorate.base.Membership;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The metadata of a checkpoint, written in the same transaction as its rows.
 *
 * @param appliedIndex the index of the last entry that the checkpoint contains
 * @param appliedTerm the term of that entry
 * @param revision the newest revision
 * @param compacted the compact revision, or -1
 * @param digest the digest of everything applied up to {@code appliedIndex}
 * @param membership the membership as of {@code appliedIndex}
 */
public record StoreMeta(
    long appliedIndex,
    long appliedTerm,
    long revision,
    long compacted,
    long digest,
    Membership membership) {
  /**
   * Encodes this, with a format version.
   *
   * @param unfinished whether the store has rows above {@link #revision}
   * @param compressed whether the store may have compressed values
   */
  public Bytes encode(boolean unfinished, boolean compressed) {
    ByteWriter out = new ByteWriter(96);
    out.put(compressed ? FormatVersions.STORE_WITH_COMPRESSION : FormatVersions.STORE_WITH_TIMES);
    out.putText((compressed ? ClusterFormat.COMPRESSION : ClusterFormat.TIMES).release());
    out.putLong(appliedIndex).putLong(appliedTerm).putLong(revision).putLong(compacted);
    out.putLong(digest);
    putIds(out, membership.voters());
    putIds(out, membership.outgoing());
    putIds(out, membership.learners());
    putIds(out, membership.learnersNext());
    out.put(membership.autoLeave());
    return out.put(unfinished).toBytes();
  }

  /** Whether {@code bytes}, a result of {@link #encode}, say that there are unfinished rows. */
  public static boolean isUnfinished(Bytes bytes) {
    return bytes.at(0) >= FormatVersions.STORE_WITH_TIMES
        ? bytes.at(bytes.size() - 1) != 0
        : bytes.at(0) == FormatVersions.STORE_UNFINISHED;
  }

  /** Whether {@code bytes}, a result of {@link #encode}, say that values may be compressed. */
  public static boolean allowsCompression(Bytes bytes) {
    return bytes.at(0) == FormatVersions.STORE_WITH_COMPRESSION;
  }

  /** Decodes the result of {@link #encode}; {@link IllegalArgumentException} for anything else. */
  public static StoreMeta decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.get();
    // All later versions begin like this one.
    String reader = version >= FormatVersions.STORE_WITH_USERS ? in.getText() : "";
    if (version < FormatVersions.STORE
        || version == FormatVersions.STORE_WITH_PIECES
        || version > FormatVersions.STORE_WITH_COMPRESSION) {
      throw new IllegalArgumentException(
          "store "
              + FormatVersions.refusal(version, FormatVersions.STORE_WITH_COMPRESSION, reader));
    }
    return new StoreMeta(
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        new Membership(getIds(in), getIds(in), getIds(in), getIds(in), in.getBoolean()));
  }

  private static void putIds(ByteWriter out, Set<Long> ids) {
    out.putVarLong(ids.size());
    ids.forEach(out::putLong);
  }

  private static SortedSet<Long> getIds(ByteReader in) {
    SortedSet<Long> ids = new TreeSet<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      ids.add(in.getLong());
    }
    return ids;
  }
}
