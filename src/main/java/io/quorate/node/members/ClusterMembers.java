package io.quorate.node.members;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Incarnation;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.raft.MemberState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The members of a cluster as one of them knows it.
 *
 * @param id the cluster
 * @param incarnation its {@link Incarnation}, as far as it is known
 * @param members its members
 * @param removed the ids of removed members
 */
public record ClusterMembers(
    long id, long incarnation, List<ClusterMember> members, List<Long> removed) {
  /** Copies the lists. */
  public ClusterMembers {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
  }

  /** The cluster as {@code state} has it. */
  public static ClusterMembers of(MemberState state) {
    StateSummary summary = state.summary();
    return new ClusterMembers(
        state.clusterId(), summary.incarnation(), summary.members(), summary.removed());
  }

  /**
   * Whether this may be the cluster {@code otherId} in its incarnation {@code otherIncarnation}.
   */
  public boolean mayBe(long otherId, long otherIncarnation) {
    return id == otherId && !Incarnation.differ(incarnation, otherIncarnation);
  }

  /** The member with these {@code peerUrls}, in any order. */
  public Optional<ClusterMember> byPeerUrls(Collection<String> peerUrls) {
    Set<String> wanted = new HashSet<>(peerUrls);
    return members.stream()
        .filter(member -> wanted.equals(new HashSet<>(member.peerUrls())))
        .findFirst();
  }

  /** Whether any member of the cluster has ever been started. */
  public boolean hasStartedMember() {
    return members.stream().anyMatch(member -> !member.clientUrls().isEmpty());
  }

  /** The encoding for other members and for the record of a quarantine. */
  public Bytes encode() {
    ByteWriter out = new ByteWriter(256).putLong(id).putVarLong(members.size());
    for (ClusterMember member : members) {
      out.putLong(member.id()).putBytes(member.encode());
    }
    out.putVarLong(removed.size());
    removed.forEach(out::putLong);
    return out.putLong(incarnation).toBytes();
  }

  /** Decodes what {@link #encode} encoded. */
  public static ClusterMembers decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    long id = in.getLong();
    List<ClusterMember> members = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      members.add(ClusterMember.decode(in.getLong(), in.getBytes()));
    }
    List<Long> removed = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      removed.add(in.getLong());
    }
    long incarnation = in.isAtEnd() ? Incarnation.UNKNOWN : in.getLong();
    return new ClusterMembers(id, incarnation, members, removed);
  }
}
