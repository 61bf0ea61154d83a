package io.quorate.core.statemachine;

import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Collection;
import java.util.OptionalLong;

/**
 * Derives the ids of members and clusters as etcd does (server/etcdserver/api/membership), so that
 * the same flags give the same ids.
 */
public final class MemberIds {
  private MemberIds() {}

  /**
   * The id of a member.
   *
   * @param peerUrls in any order
   * @param token the token of the initial cluster, or an empty text
   * @param addedAtSeconds when the member was added, in Unix seconds; empty for members of the
   *     initial cluster
   */
  public static long member(
      Collection<String> peerUrls, String token, OptionalLong addedAtSeconds) {
    StringBuilder text = new StringBuilder();
    peerUrls.stream().sorted().forEach(text::append);
    text.append(token);
    addedAtSeconds.ifPresent(text::append);
    return firstEight(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * The id of a member that is added at {@code now}: the first one, from that second on, whose last
   * two bytes no other member has. Ids of proposals begin with these two bytes.
   */
  public static long added(Collection<String> peerUrls, Instant now, Collection<Long> others) {
    long second = now.getEpochSecond();
    while (true) {
      long id = member(peerUrls, "", OptionalLong.of(second));
      if (others.stream().noneMatch(other -> collide(id, other))) {
        return id;
      }
      second++;
    }
  }

  /** Ids with the same last two bytes cannot be members of one cluster. */
  private static boolean collide(long one, long other) {
    return (short) one == (short) other;
  }

  /** The id of the initial cluster of {@code memberIds}, in any order. */
  public static long cluster(Collection<Long> memberIds) {
    ByteBuffer ids = ByteBuffer.allocate(memberIds.size() * Long.BYTES);
    memberIds.stream().sorted(Long::compareUnsigned).forEach(ids::putLong);
    return firstEight(ids.array());
  }

  /**
   * The id of a cluster of {@code memberIds}, in any order, that is restored from a snapshot. It
   * differs from that of a new cluster of the same members, and from that of a cluster restored
   * from another snapshot: so members with different histories never talk to each other.
   *
   * @param snapshot identifies the snapshot, such as its digest
   */
  public static long restoredCluster(Collection<Long> memberIds, Bytes snapshot) {
    ByteBuffer text = ByteBuffer.allocate(memberIds.size() * Long.BYTES + snapshot.size());
    memberIds.stream().sorted(Long::compareUnsigned).forEach(text::putLong);
    return firstEight(text.put(snapshot.unsafeArray()).array());
  }

  private static long firstEight(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }
}
