package io.quorate.node.raft;

import io.quorate.base.Bytes;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.StateMachineCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * Puts the time into the leader's log, before the first write of each second and in the same batch.
 * An idle cluster therefore logs nothing. Used by the RaftActor's thread.
 */
final class TimeStamper {
  private static final long NO_STAMP = -1;

  private final RaftOwner owner;

  // The last stamp, and the place in the log that it was meant for.
  private long unixSeconds = NO_STAMP;
  private long term;
  private long index;

  TimeStamper(RaftOwner owner) {
    this.owner = owner;
  }

  /** The commands that {@code raft} is to be given in place of {@code commands}. */
  List<Bytes> stamped(RaftCore raft, List<Bytes> commands) {
    if (raft.roleKind() != RoleKind.LEADER) {
      return commands;
    }
    if (raft.term() != term || raft.log().last() < index) {
      // The stamp was refused, or may have been lost with its term.
      unixSeconds = NO_STAMP;
    }
    long now = owner.timeToLog();
    if (now == unixSeconds || commands.stream().noneMatch(CommandCodec::mayWriteKeys)) {
      return commands;
    }
    unixSeconds = now;
    term = raft.term();
    index = raft.log().last() + 1;
    List<Bytes> all = new ArrayList<>(commands.size() + 1);
    all.add(CommandCodec.encode(0, new StateMachineCommand.SetTime(now)));
    all.addAll(commands);
    return all;
  }

  /** The same for a message, which may carry the commands of a follower. */
  Message stamped(RaftCore raft, Message message) {
    return message instanceof Message.Propose sent && sent.entryKind() == LogEntry.Kind.NORMAL
        ? new Message.Propose(
            sent.from(), sent.to(), sent.term(), sent.entryKind(), stamped(raft, sent.payloads()))
        : message;
  }
}
