package io.quorate.node.raft;

import io.quorate.core.raft.Message;
import io.quorate.core.statemachine.ClusterMember;
import java.util.List;

/** Sends Raft messages to other members. Any thread; nothing blocks. */
public interface RaftTransport {
  /** Sends each message to its receiver. Without an open link a message is lost. */
  void send(List<Message> messages);

  /** Sets the members of the cluster. */
  void updateMembers(List<ClusterMember> members);

  /** Whether the link to {@code member} is open. */
  boolean isReachable(long member);
}
