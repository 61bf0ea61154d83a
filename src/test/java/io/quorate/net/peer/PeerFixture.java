package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.Message;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** One actor system for all tests of a class, and messages to send between peers. */
abstract class PeerFixture {
  @AutoClose("terminate")
  static ActorSystem system;

  @BeforeAll
  static void startSystem() {
    system = ActorSystem.create("peers");
  }

  static Message heartbeat(long from, long to, long round) {
    return new Message.Heartbeat(from, to, 1, 2, round);
  }

  static Message append(long from, long to, long index, int bytes) {
    LogEntry entry = new LogEntry(1, index + 1, LogEntry.Kind.NORMAL, Bytes.wrap(new byte[bytes]));
    return new Message.Append(from, to, 1, index, 1, 0, List.of(entry));
  }
}
