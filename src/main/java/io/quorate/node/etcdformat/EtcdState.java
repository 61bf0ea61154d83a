package io.quorate.node.etcdformat;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.core.statemachine.ClusterMember;
import java.util.ArrayList;
import java.util.List;

/**
 * What a stopped member of etcd knows about its cluster and its own data.
 *
 * @param members all members by ID, without names and client URLs
 * @param term the latest term that it has seen
 * @param last the end of its log, or of its store if that is ahead
 * @param applied the index of the last entry in its store
 * @param revision the revision of its store
 */
public record EtcdState(
    long clusterId,
    long memberId,
    List<ClusterMember> members,
    long term,
    LogEnd last,
    long applied,
    long revision) {
  static final String RESTORE = "restore all members from one snapshot";

  /** What to do about members whose histories differ. */
  public static final String REMEDY = RESTORE + ", or run etcd and replace the outdated ones";

  /** The last entry of a log. The greater log is the more up-to-date one, as in a Raft election. */
  public record LogEnd(long term, long index) implements Comparable<LogEnd> {
    @Override
    public int compareTo(LogEnd other) {
      return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
    }
  }

  /** Whether the stores cannot have one history, as after restores of different snapshots. */
  public boolean contradicts(EtcdState other) {
    return isAheadOf(other) || other.isAheadOf(this);
  }

  /** Whether this has applied what the other would have to have as well, but has not. */
  private boolean isAheadOf(EtcdState other) {
    return (applied <= other.applied && revision > other.revision)
        || (last.compareTo(other.last) <= 0 && applied > other.last.index);
  }

  /** Whether the member has seen no election, as after a restore. */
  public boolean isUnused() {
    return term == 1;
  }

  /** Writes this for {@link #read}. */
  public ByteWriter write(ByteWriter out) {
    out.putVarLong(members.size());
    members.forEach(member -> out.putLong(member.id()).putBytes(member.encode()));
    out.putLong(clusterId).putLong(memberId).putLong(term).putLong(last.term).putLong(last.index);
    return out.putLong(applied).putLong(revision);
  }

  /** Throws {@link IllegalArgumentException} if the bytes are malformed. */
  public static EtcdState read(ByteReader in) {
    List<ClusterMember> members = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      members.add(ClusterMember.decode(in.getLong(), in.getBytes()));
    }
    return new EtcdState(
        in.getLong(),
        in.getLong(),
        members,
        in.getLong(),
        new LogEnd(in.getLong(), in.getLong()),
        in.getLong(),
        in.getLong());
  }
}
