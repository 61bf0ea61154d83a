package io.quorate.node.members;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.node.request.EtcdExceptions;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A request of one member to another, beside Raft. The code identifies it on the wire and never
 * changes. A response begins with a byte: 0 before the result, 1 before code and text of an error.
 */
public enum PeerRequest implements CodedEnum {
  /** Asks for the members of the cluster. A process that wants to join may ask as well. */
  MEMBERS(1),
  /** Asks the leader to renew a lease. */
  RENEW(2),
  /** Asks the leader for the TTL of a lease. */
  TIME_TO_LIVE(3),
  /** Asks the leader to promote a learner. */
  PROMOTE(4),
  /**
   * Asks whether the sender, whose log is empty, may take part in consensus: {@link
   * WipedDiskCheck}.
   */
  WIPED_DISK_CHECK(5),
  /** Replaces a member whose disk is lost. The process that lost it asks; it is no member. */
  REPLACE(6),
  /** Asks for the digest of the state at an index. */
  DIGEST(7),
  /** Tells a member that its state differs from that of a majority. */
  QUARANTINE(8),
  /** Asks the leader for a snapshot, because the store of the sender is corrupt. */
  REPAIR(9),
  /** Offers a snapshot of an estimated size, and asks how much of it the receiver has. */
  PARTIAL_SNAPSHOT(10),
  /** Asks to read a step of the scrub. It replaces request 11, which knew only main revisions. */
  SCRUB(30),
  /** Asks whether the member knows of damage in its store. */
  SOUNDNESS(31),
  /** Asks whether the log of the sender is a prefix of the cluster's. */
  HISTORY(34),
  /** Asks for the port of the fleet. */
  FLEET_PORT(12),
  /** Adds the process that asks as a learner: {@link MemberChanges#join}. */
  JOIN(13),
  /** Asks which version of the cluster the member supports: {@link VersionMonitor}. */
  VERSION(24),
  /** Asks for the format and the heap of the member: {@link PeerCapabilities}. */
  FORMAT(25),
  /** Like {@link #MEMBERS}, but is answered only after a majority has confirmed a leader. */
  CONFIRMED_MEMBERS(26),
  /** Offers the leader to take over: {@link io.quorate.core.raft.LeaderPriority}. */
  OFFER(32),
  /** Asks a learner whether it is a read replica, which is not promoted automatically. */
  READ_REPLICA(33),
  /** Asks to return with an empty disk: {@link WipedDiskCheck#readmit}. No member asks. */
  READMIT(60),
  /** Asks whether the disks of the member have room. */
  DISK_ROOM(40),
  /** Is answered after a linearizable read, unless the member waits for space or a repair. */
  SERVING(41),
  /** The status of a process that takes over from etcd; a running member returns none. */
  TAKEOVER(50),
  /** A part of the store that such a process has converted. */
  TAKEOVER_CHUNK(51);

  /** Answers requests of other members. */
  public interface Handler {
    /** The response to a request of member {@code from}, 0 for a process that is no member. */
    CompletionStage<Bytes> answer(long from, int code, Bytes request);
  }

  private final int code;

  PeerRequest(int code) {
    this.code = code;
  }

  @Override
  public int code() {
    return code;
  }

  /** Whether a process that is no member may send the request with {@code code}. */
  static boolean isOpenToNonMembers(int code) {
    return code == MEMBERS.code
        || code == CONFIRMED_MEMBERS.code
        || code == REPLACE.code
        || code == READMIT.code
        || code == JOIN.code;
  }

  /** The response that carries {@code result}, or else {@code failure}. */
  public static Bytes wrap(Bytes result, @Nullable Throwable failure) {
    ByteWriter out = new ByteWriter(64);
    if (failure == null) {
      return out.put(0).putRaw(result).toBytes();
    }
    EtcdException error = EtcdExceptions.of(failure);
    return out.put(1).putVarLong(error.code().number()).putText(error.text()).toBytes();
  }

  /** The result that {@code response} carries; throws the error that it carries instead. */
  public static Bytes unwrap(Bytes response) {
    ByteReader in = new ByteReader(response);
    if (in.get() == 0) {
      return response.slice(1, response.size());
    }
    throw new EtcdException(EtcdError.Code.of(in.getVarInt()), in.getText());
  }
}
