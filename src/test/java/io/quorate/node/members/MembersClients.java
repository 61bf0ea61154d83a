package io.quorate.node.members;

import java.time.Duration;

/** Creates a {@link MembersClient} without sockets. */
public final class MembersClients {
  /** Sends the requests of the client. */
  public interface Sender extends MembersClient.Sender {}

  private MembersClients() {}

  public static MembersClient of(Sender sender) {
    return new MembersClient(sender, Duration.ofSeconds(5));
  }
}
