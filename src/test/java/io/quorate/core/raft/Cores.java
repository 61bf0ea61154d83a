package io.quorate.core.raft;

import java.util.ArrayList;
import java.util.List;

/** Drives a single {@link RaftCore} as a member with an instant disk does. */
final class Cores {
  private Cores() {}

  /** Completes all writes, applies what is committed, and returns every message that was sent. */
  static List<Message> settle(RaftCore core) {
    List<Message> sent = new ArrayList<>();
    for (Ready ready = core.ready(); !ready.isEmpty(); ready = core.ready()) {
      sent.addAll(ready.messages());
      if (ready.persist() != null) {
        sent.addAll(ready.messagesAfterPersist());
        core.persisted(ready.persist().ticket());
      }
      if (!ready.committed().isEmpty()) {
        core.applied(core.log().applying());
      }
    }
    return sent;
  }
}
