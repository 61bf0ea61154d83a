package io.quorate.core.raft;

import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A membership change, the payload of an entry of kind {@link LogEntry.Kind#CONF_CHANGE}.
 *
 * @param mode how the change is made
 * @param steps the changes of single members, in order; empty to leave a joint configuration
 * @param context additional data for the state machine (attributes of the member, id of the
 *     request)
 */
public record ConfChange(Mode mode, List<Step> steps, Bytes context) {
  private static final int STEP_BYTES = 1 + Long.BYTES;

  /** Leaves the joint configuration. */
  public static final ConfChange LEAVE_JOINT = new ConfChange(Mode.AUTO, List.of(), Bytes.EMPTY);

  /** Copies the steps. */
  public ConfChange {
    steps = List.copyOf(steps);
  }

  /** A change of one member. */
  public static ConfChange of(Op op, long member) {
    return new ConfChange(Mode.AUTO, List.of(new Step(op, member)), Bytes.EMPTY);
  }

  /** A change that makes {@code member} the sole one; see {@link Mode#FORCED}. */
  public static ConfChange forced(long member, Bytes context) {
    return new ConfChange(Mode.FORCED, List.of(new Step(Op.ADD_VOTER, member)), context);
  }

  /** Whether this leaves a joint configuration. */
  public boolean leavesJoint() {
    return steps.isEmpty();
  }

  /** How a change is made. No release has written the codes 1 and 2. */
  public enum Mode {
    /**
     * Direct if it has one step, else through a joint configuration that the leader leaves
     * automatically.
     */
    AUTO(0),
    /**
     * Makes the member of the only step the sole member, whatever the membership is. No majority
     * agrees to it: only a cluster that has lost its majority for good may be continued like this.
     */
    FORCED(3);

    private final int code;

    Mode(int code) {
      this.code = code;
    }

    static Mode of(int code) {
      return switch (code) {
        case 0 -> AUTO;
        case 3 -> FORCED;
        default -> throw new IllegalArgumentException("unknown mode of change " + code);
      };
    }
  }

  /** The kind of change of one member. */
  public enum Op {
    /** Adds a voter, or promotes a learner. */
    ADD_VOTER(0),
    /** Adds a learner, or demotes a voter. */
    ADD_LEARNER(1),
    /** Removes the member. */
    REMOVE(2),
    /** Changes only the member's attributes in the state machine, nothing in consensus. */
    UPDATE(3);

    private final int code;

    Op(int code) {
      this.code = code;
    }

    static Op of(int code) {
      return switch (code) {
        case 0 -> ADD_VOTER;
        case 1 -> ADD_LEARNER;
        case 2 -> REMOVE;
        case 3 -> UPDATE;
        default -> throw new IllegalArgumentException("unknown step of change " + code);
      };
    }
  }

  /**
   * The change of one member.
   *
   * @param op the kind of change
   * @param member the id of the member; not {@link HardState#NOBODY}
   */
  public record Step(Op op, long member) {}

  /**
   * The bytes of an entry: version 1, mode, number of steps (two bytes), each step (op, eight bytes
   * of id), then the context up to the end. Big-endian.
   */
  public Bytes encode() {
    ByteBuffer out = ByteBuffer.allocate(4 + steps.size() * STEP_BYTES + context.size());
    out.put((byte) FormatVersions.CONF_CHANGE).put((byte) mode.code).putShort((short) steps.size());
    for (Step step : steps) {
      out.put((byte) step.op.code).putLong(step.member);
    }
    out.put(context.unsafeArray());
    return Bytes.wrap(out.array());
  }

  /** The change that {@link #encode} wrote; throws {@link IllegalArgumentException} otherwise. */
  public static ConfChange decode(Bytes bytes) {
    if (bytes.size() < 4 || bytes.at(0) != FormatVersions.CONF_CHANGE) {
      throw new IllegalArgumentException("no change of version 1 in " + bytes.size() + " bytes");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes.unsafeArray());
    in.get();
    Mode mode = Mode.of(in.get());
    int count = in.getShort() & 0xffff;
    if (in.remaining() < count * STEP_BYTES) {
      throw new IllegalArgumentException(
          count + " steps of change do not fit in " + in.remaining() + " bytes");
    }
    List<Step> steps = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      steps.add(new Step(Op.of(in.get()), in.getLong()));
    }
    return new ConfChange(mode, steps, bytes.slice(in.position(), bytes.size()));
  }
}
