package io.quorate.core.statemachine;

import io.quorate.core.auth.AuthInfo;
import io.quorate.core.mvcc.KvOpResult;
import java.util.List;

/** The response to a command that was executed, with the revision for its header. */
public sealed interface CommandResponse {
  /** The revision for the header of the response. */
  long revision();

  /** The response to a write, which takes {@code heapBytes} of the heap. */
  record Written(KvOpResult result, long heapBytes) implements CommandResponse {
    @Override
    public long revision() {
      return result.revision();
    }
  }

  /** A lease was granted: its id and its TTL in seconds. */
  record Granted(long revision, long id, long ttl) implements CommandResponse {}

  /** The alarms that a change raised or disarmed. */
  record Alarms(long revision, List<Alarm> alarms) implements CommandResponse {}

  /** All members after a change of the membership, by id. */
  record Members(long revision, List<ClusterMember> members) implements CommandResponse {
    /** Copies the list. */
    public Members {
      members = List.copyOf(members);
    }
  }

  /**
   * A user has logged in.
   *
   * @param index the index of the login's entry, which is a part of the token
   * @param user the user and the revision of users and roles
   */
  record LoggedIn(long revision, long index, AuthInfo user) implements CommandResponse {}

  /** A response without any other field. */
  record Done(long revision) implements CommandResponse {}
}
