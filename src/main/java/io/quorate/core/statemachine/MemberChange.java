package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A change of the members, as the state machine applies it. One entry carries it together with
 * Raft's configuration change, so that both happen or neither.
 *
 * @param proposalId the id that the proposer waits for
 * @param steps the steps, in order
 * @param learnersMax the most learners at a time. The proposer decides it, so that members with
 *     different settings agree on the result
 * @param requester who must be root for the change to take effect
 * @param fork the timeline that a forced change begins
 */
public record MemberChange(
    long proposalId,
    List<Step> steps,
    int learnersMax,
    Requester requester,
    Optional<ForkRequest> fork) {
  /** The most learners by default, which entries do not mention. */
  public static final int LEARNERS_MAX_DEFAULT = 1;

  /** Leaves the joint configuration: members do not change, and nobody waits. */
  public static final MemberChange LEAVE_JOINT = new MemberChange(0, List.of());

  /** The code of the requester, which is encoded like a step. */
  private static final int REQUESTER_CODE = 0;

  /** The same for the fork. */
  private static final int FORK_CODE = 6;

  /** What happens to a member; the log holds the codes, so they never change. */
  public enum Kind implements CodedEnum {
    /** Adds a member, as a learner if its record says so. */
    ADD(1),
    /** Makes a learner a voter. */
    PROMOTE(2),
    /** Replaces the peer URLs of a member. */
    UPDATE(3),
    /** Removes a member; its id is never used again. */
    REMOVE(4),
    /** Removes all other members, and makes this one a voter. */
    KEEP_ONLY(5);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /**
   * One step.
   *
   * @param kind what to do
   * @param member the member; a promotion or a removal needs only its id. The only one that is kept
   *     is added if it is missing
   */
  public record Step(Kind kind, ClusterMember member) {}

  /** Copies the steps. */
  public MemberChange {
    steps = List.copyOf(steps);
  }

  /** A change within a timeline. */
  public MemberChange(long proposalId, List<Step> steps, int learnersMax, Requester requester) {
    this(proposalId, steps, learnersMax, requester, Optional.empty());
  }

  /** A change that a member makes by itself. */
  public MemberChange(long proposalId, List<Step> steps, int learnersMax) {
    this(proposalId, steps, learnersMax, Requester.MEMBER);
  }

  /** A change with the default limit of learners. */
  public MemberChange(long proposalId, List<Step> steps) {
    this(proposalId, steps, LEARNERS_MAX_DEFAULT);
  }

  /** The change that makes {@code member} the only one, for which nobody waits. */
  public static MemberChange keepOnly(ClusterMember member) {
    return new MemberChange(0, List.of(new Step(Kind.KEEP_ONLY, member)));
  }

  /** This change, which also begins a timeline. It needs {@code ClusterFormat.FORKS}. */
  public MemberChange with(ForkRequest request) {
    return new MemberChange(proposalId, steps, learnersMax, requester, Optional.of(request));
  }

  /** A step that needs only the id of the member. */
  public static Step step(Kind kind, long id) {
    return new Step(kind, new ClusterMember(id, "", List.of(), List.of(), false));
  }

  /** Encodes this. */
  public Bytes encode() {
    ByteWriter out = new ByteWriter(128).putLong(proposalId);
    long count = steps.size() + fork.stream().count();
    if (requester instanceof Requester.Client client) {
      client.writeTo(out.putVarLong(1 + count).put(REQUESTER_CODE));
    } else {
      out.putVarLong(count);
    }
    fork.ifPresent(request -> request.writeTo(out.put(FORK_CODE)));
    for (Step step : steps) {
      out.put(step.kind().code()).putLong(step.member().id()).putBytes(step.member().encode());
    }
    if (learnersMax != LEARNERS_MAX_DEFAULT) {
      out.putVarLong(learnersMax);
    }
    return out.toBytes();
  }

  /** Decodes the result of {@link #encode}; {@link IllegalArgumentException} for anything else. */
  public static MemberChange decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    long proposal = in.getLong();
    List<Step> steps = new ArrayList<>();
    Requester requester = Requester.MEMBER;
    Optional<ForkRequest> fork = Optional.empty();
    for (int left = in.getVarInt(); left > 0; left--) {
      int code = in.get();
      if (code == REQUESTER_CODE) {
        requester = Requester.Client.read(in);
      } else if (code == FORK_CODE) {
        fork = Optional.of(ForkRequest.read(in));
      } else {
        Kind kind = CodedEnum.ofCode(Kind.values(), code);
        steps.add(new Step(kind, ClusterMember.decode(in.getLong(), in.getBytes())));
      }
    }
    int learnersMax = in.isAtEnd() ? LEARNERS_MAX_DEFAULT : in.getVarInt();
    in.requireEnd("the change of members");
    return new MemberChange(proposal, steps, learnersMax, requester, fork);
  }
}
